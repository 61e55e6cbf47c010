---
# The least that deploys a stack file and waits for it: the peer of benchmarks/paired.py.
- name: Deploy a stack file
  hosts: managers[0]
  become: true
  gather_facts: false
  tasks:
    - name: Copy the stack file
      ansible.builtin.copy:
        src: "{{ file }}"
        dest: /root/{{ stack }}.yml
        mode: "0600"

    - name: Deploy the stack
      community.docker.docker_stack:
        name: "{{ stack }}"
        compose: ["/root/{{ stack }}.yml"]
        detach: "{{ detach | default(false) | bool }}"  # true only for the untimed first deployment
