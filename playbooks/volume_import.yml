---
# ansible-playbook playbooks/volume_import.yml -e stack=shop -e volume=data -e from_path=./data | -e from_volume=old_data:
# copies existing data into a stack's volume, before or after its first release. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: volume_import
    preflight_lock: cluster

- name: Import the data
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __own: "{{ __plan.hosts[inventory_hostname] | default([]) }}"
    __is_local: "{{ from_path is defined and node is not defined }}"
    __source: "{{ [__run.here, from_path | string | expanduser] | path_join if __is_local else from_path | default(from_volume) | string }}"
    __unpacked: "{{ __run.folders.backups }}/.imported"
  tasks:
    # Preflight would advise a whole site.yml, which starts the services with empty volumes.
    - name: Require a cluster
      monsterstack.swarm.say:
        refuse: true
        lines: "There is no cluster yet. Create it without a release: ansible-playbook playbooks/site.yml --skip-tags stack"
      run_once: true
      when: not preflight_plan.exists

    - name: Leave out hosts that are not in the cluster
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __present

    - name: Find the volume and its services
      monsterstack.swarm._volume_import:
        call: locate
        arguments:
          stack:
            name: "{{ __stack }}"
            document: "{{ __compose_draft }}"
            volumes: "{{ __inputs.volumes }}"
            volume: "{{ volume | string }}"
      register: __located
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: Inspect the source on the controller
      monsterstack.swarm._volume_import:
        call: measure
        arguments:
          source: "{{ __source }}"
      register: __measured
      delegate_to: localhost
      become: false
      run_once: true
      vars: &controller
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      when: __is_local

    - name: Inspect each node's data
      monsterstack.swarm._volume_import:
        call: inspect
        arguments:
          target: "{{ __located.target }}"
          source: "{{ __source if not __is_local and node | default(inventory_hostname) == inventory_hostname else '' }}"
      register: __inspected

    - name: Decide which node gets the data
      ansible.builtin.set_fact:
        __plan: "{{ __request | monsterstack.swarm._import_plan(__located.target,
          dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, ['__inspected', 'seen'])))) }}"
      run_once: true
      vars:
        __request:
          stack: "{{ __stack }}"
          volume: "{{ volume | string }}"
          source: "{{ __source }}"
          stamp: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
          to: "{{ to | default('') | string }}"
          aside: "{{ aside | default(false) | bool }}"
          again: "{{ again | default(false) | bool }}"
          local: "{{ __measured.contents | default(none) }}"

    - name: Print the plan
      monsterstack.swarm.say:
        lines: "{{ __plan.errors or __plan.lines }}"
        refuse: "{{ __plan.errors | length > 0 }}"
      run_once: true

    - name: Replace the data
      when: __plan.hosts | length > 0
      block:
        - name: Pack the source on the controller
          delegate_to: localhost
          become: false
          run_once: true
          vars: *controller
          when: __is_local and not ansible_check_mode
          block:
            - name: Create a private folder
              ansible.builtin.file:
                path: "{{ __unpacked }}"
                state: directory
                mode: "0700"

            - name: Write the tar file
              monsterstack.swarm._volume_import:
                call: pack
                arguments:
                  source: "{{ __source }}"
                  fingerprint: "{{ __measured.contents.fingerprint }}"
                  file: "{{ __unpacked }}/data.tar"

        - name: Create the folder on the shared storage
          monsterstack.swarm._stack_data:
            call: prepare
            arguments:
              folders: "{{ __located.target.new_folders }}"
          when: __own | length > 0 and __located.target.new_folders | length > 0

        - name: Stop the services and exchange the data
          ansible.builtin.import_tasks: tasks/volumes_replace.yml
      always:
        - name: Remove the scratch volumes
          monsterstack.swarm._volume_restore:
            call: discard
            arguments:
              volumes: "{{ __own }}"
              refresh: "{{ __plan.remote }}"
          when: __own | length > 0 or __plan.remote | length > 0

        - name: Remove the tar file on the controller
          ansible.builtin.file:
            path: "{{ __unpacked }}"
            state: absent
          delegate_to: localhost
          become: false
          run_once: true
          vars: *controller
          when: __is_local

    - name: Start the services and unlock the cluster
      ansible.builtin.import_tasks: tasks/volumes_resume.yml
