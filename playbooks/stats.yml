---
# ansible-playbook playbooks/stats.yml [-e stack=shop] [-e service=frontend] [-e report=FILE]: `docker stats` of all nodes,
# each task against its limits. Changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Measure on every node
  hosts: managers:~(managers|workers)$:localhost
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Sample the containers
      monsterstack.swarm._containers:
        call: read_stats
        arguments:
          stack: "{{ stack | default('') }}"
          service: "{{ service | default('') }}"
      register: __containers

- name: Show the table
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print each task's usage and limits
      monsterstack.swarm._controller:
        call: containers_report.print_stats
        arguments:
          nodes: "{{ __nodes }}"
          stack: "{{ stack | default('') }}"
          service: "{{ service | default('') }}"
          report: "{{ [__run.here, report | default('artifacts/stats.json') | expanduser] | path_join }}"
