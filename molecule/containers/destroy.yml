---
- name: Machines
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Remove the virtual machine, and the containers and their route with it
      ansible.builtin.command:
        cmd: ../../bin/lab -i vm down
        chdir: "{{ playbook_dir }}"
      changed_when: true

    - name: Remove the keys and the secrets
      ansible.builtin.file:
        path: "{{ item }}"
        state: absent
      loop:
        - ~/.local/state/monsterstack-lab/containers
        - "{{ playbook_dir }}/credentials"
