---
# ansible-playbook playbooks/status.yml [-e page=FILE] [-e newer=true]: the cluster as a person wants to see it.
# Changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Query every manager
  hosts: managers:localhost
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Continue even if no node responds
      ansible.builtin.import_tasks: tasks/nodes_only.yml

    - name: Read nodes, services, tasks and releases
      monsterstack.swarm._swarm_info:
        call: read
        arguments:
          drift: true
          routes: {ca: "{{ __status_ca }}"}
      vars:
        __skip_unreachable: true
      register: __swarm_status

    - name: Leave out the unreachable host
      ansible.builtin.meta: end_host
      when: __swarm_status.left_out is defined

    # Only where it is typed: some registries count each question as a pull, and some are slow.
    - name: Check the registries for newer images
      monsterstack.swarm._image_info:
        call: look_up
        arguments:
          references: "{{ __upstream | map(attribute='image') | zip(__upstream | map(attribute='tag')) | map('join', ':') | unique }}"
          logins: "{{ __registries.logins }}"
          within: 10
      register: __newest_images
      run_once: true
      vars:
        # What is built here has a new tag for each release.
        __upstream: "{{ __swarm_status.services | selectattr('tag') | selectattr('digest')
          | rejectattr('image', 'match', (__run.registry ~ '/') | regex_escape) }}"
      when: newer | default(false) | bool

    # The repository knows the backups of all nodes, also of one that is down.
    - name: Read the state of the backups
      monsterstack.swarm._volume_backup_info:
        call: read
        arguments:
          fail: false
      register: __backups
      when:
        - __has_backups
        - inventory_hostname == ansible_play_hosts | map('extract', hostvars) | selectattr('__swarm_status.answers')
          | map(attribute='inventory_hostname') | first | default('')

- name: Query the nodes that have PostgreSQL or managed updates
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Query the members of PostgreSQL
      ansible.builtin.import_tasks: tasks/postgres_status.yml
      when: __swarm_status.left_out is not defined

    - name: Leave out the other nodes, and unreachable managers
      ansible.builtin.meta: end_host
      when: not __has_updates or __swarm_status.left_out is defined

    - name: List the pending package updates
      monsterstack.swarm._patches:
        call: list_pending
      vars:
        __skip_unreachable: true
      register: __pending_patches

- name: Show the status
  hosts: localhost
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Print the status and write the status page
      monsterstack.swarm._controller:
        call: status_report.print_status
        arguments:
          managers: "{{ __managers }}"
          template: "{{ playbook_dir }}/templates/status.html.j2"
          page: "{{ [__run.here, page | default('artifacts/status.html') | expanduser] | path_join }}"
