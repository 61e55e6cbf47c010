---
# ansible-playbook playbooks/upgrade_database.yml -e service=db [-e stack=shop]: copies a PostgreSQL service's data into
# the major version that the stack file names, and releases that file. If it is interrupted, run it again, or start.yml.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: upgrade_database
    preflight_cluster: true

- name: Upgrade the database
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __database: "{{ __stack }}_{{ service }}"
    __node: "{{ __cluster.by_hostname[__located.hostname] }}"
    __services: "{{ __located.clients + [__database] }}"
  tasks:
    - name: Upgrade the stack postgres
      when: __stack == 'postgres'
      block:
        - name: Copy and switch its members
          ansible.builtin.include_tasks: tasks/postgres_upgrade.yml

        - name: End the upgrade of the stack postgres
          ansible.builtin.meta: end_host

    - name: Find the service
      monsterstack.swarm._database_upgrade:
        call: locate
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
          document: "{{ __compose_draft }}"
          is_plain: "{{ __plain_stack | length > 0 }}"
      register: __located

    - name: Check that the release would pass
      monsterstack.swarm._controller:
        call: further_releases.check_upgraded
      when: not __located.is_interrupted

    - name: Lock the stack
      monsterstack.swarm._stack_lock:
        stack: "{{ __stack }}"
        state: taken
        wait: "{{ __lock_wait }}"

    - name: Undo what an interrupted run has begun
      ansible.builtin.include_tasks: tasks/database_return.yml
      vars:
        __returning: "{{ service }}"
      when: __located.is_interrupted

    - name: Find the service again under the lock
      monsterstack.swarm._database_upgrade:
        call: locate
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
          document: "{{ __compose_draft }}"
          is_plain: "{{ __plain_stack | length > 0 }}"
      register: __located

    - name: Check the versions and the disk
      monsterstack.swarm._database_upgrade:
        call: plan
        arguments:
          service: "{{ service }}"
          earlier: "{{ __located }}"
          logins: "{{ __every_login }}"
      delegate_to: "{{ __node }}"
      register: __planned

    - name: Print the plan
      monsterstack.swarm.say:
        lines: "{{ __planned.lines }}"

    - name: Copy the data
      ansible.builtin.include_tasks: tasks/database_upgrade.yml
      when: __planned.volumes | length > 0

    - name: Start the new server on a copy that an earlier run has made
      monsterstack.swarm._database_upgrade:
        call: switch
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
          earlier: "{{ __planned }}"
      when: __planned.volumes | length == 0

    - name: Start the services
      monsterstack.swarm._volume_services:
        call: start
        arguments:
          services: "{{ __services }}"
          first: ["{{ __database }}"]

    - name: Unlock the stack
      monsterstack.swarm._stack_lock:
        stack: "{{ __stack }}"
        state: released

    - name: Release the stack file
      monsterstack.swarm._controller:
        call: further_releases.release_upgraded
      when: not ansible_check_mode
