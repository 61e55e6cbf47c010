---
# ansible-playbook playbooks/postgres.yml [-e do=restore -e on_database=shop_main -e before_release=12]: see docs/postgres.md.
# PostgreSQL itself locks a database for a restore or a drop.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: postgres
    preflight_skip_unreachable: true
    preflight_from_record: true
    preflight_cluster: true

- name: Work on PostgreSQL
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Run the operation
      ansible.builtin.import_tasks: tasks/postgres_command.yml
      vars:
        __postgres_command: "{{ do | default('list') }}"
        __postgres_dump: "{{ dump | default('') | string }}"
        __postgres_request:
          database: "{{ on_database | default('') | string }}"
          from_database: "{{ from_database | default(omit) }}"  # an earlier image rejects this key
          time: "{{ to_time | default('') | string }}"
          release: "{{ before_release | default(0) | int }}"
          node: "{{ hostvars[node].preflight_host.hostname | default(node) if node is defined else '' }}"
