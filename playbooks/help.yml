---
# ansible-playbook playbooks/help.yml [-e playbook=maintenance]: lists the playbooks and their extra variables.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_operation: help

- name: Explain the playbooks
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Print the playbooks and their extra variables
      monsterstack.swarm.say:
        lines: "{{ query('monsterstack.swarm._explained', playbook | default('')) }}"
