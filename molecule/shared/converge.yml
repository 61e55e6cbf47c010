---
# Molecule skips `create` for a lab that a reboot or `bin/lab down` has removed.
- name: Check the lab
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Require a route to the nodes
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ playbook_dir }}/../../tests/machines/containment.py"
          - "{{ hostvars[groups.managers[0]].ansible_host }}"
      changed_when: false

- name: What a user types
  ansible.builtin.import_playbook: ../../site.yml
