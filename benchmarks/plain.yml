---
# The least that deploys a stack file and waits for it: the peer of benchmarks/paired.py.
- name: Deploy a stack file
  hosts: managers[0]
  become: true
  gather_facts: false
  tasks:
    - name: Copy it
      ansible.builtin.copy:
        src: "{{ file }}"
        dest: /root/{{ stack }}.yml
        mode: "0600"

    - name: Deploy it
      community.docker.docker_stack:
        name: "{{ stack }}"
        compose: ["/root/{{ stack }}.yml"]
        detach: false
