---
# ansible-playbook playbooks/move_database.yml -e from_service=db [-e stack=shop]: replaces a PostgreSQL service with a
# database of the stack postgres. The release moves the data: see database_move.yml of the role stack.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: move_database
    preflight_cluster: true

- name: Move the database
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Inspect the old database
      monsterstack.swarm._database_copy:
        call: inspect
        arguments:
          service: "{{ __stack }}_{{ from_service }}"
      loop: "{{ __present }}"
      delegate_to: "{{ item }}"
      register: __before

    - name: Write the files, and release them
      monsterstack.swarm._controller:
        call: project_database.move
        arguments:
          service: "{{ from_service }}"
          found: "{{ dict(__present | zip(__before.results)) }}"
      register: __move

    - name: Return to the old files
      when: not __move.is_moved
      block:
        - name: Check that the old database runs
          monsterstack.swarm._database_copy:
            call: inspect
            arguments:
              service: "{{ __stack }}_{{ from_service }}"
          loop: "{{ __present }}"
          delegate_to: "{{ item }}"
          register: __after

        - name: Restore the definition, and fail
          monsterstack.swarm._controller:
            call: project_database.revert
            arguments:
              service: "{{ from_service }}"
              found: "{{ dict(__present | zip(__after.results)) }}"
