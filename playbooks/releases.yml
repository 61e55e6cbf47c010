---
# ansible-playbook playbooks/releases.yml: what was released, when, by whom, and how it ended. Changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Query every manager
  hosts: managers:localhost
  become: true
  gather_facts: false
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Read services and releases
      monsterstack.swarm._swarm_info:
        call: read
      vars:
        __skip_unreachable: true
      register: __swarm_status

- name: Show the releases
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print the releases, newest first
      monsterstack.swarm._controller:
        call: status_report.print_releases
        arguments:
          managers: "{{ __managers }}"
          releases: "{{ __stack }}"
