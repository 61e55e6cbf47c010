---
# ansible-playbook playbooks/volume_restore.yml -e stack=shop [-e volume=data] [-e snapshot=ID | -e before_release=N | -e archive=FILE]:
# restores volumes into the running cluster, and keeps the data that they had. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: volume_restore
    preflight_cluster: true
    preflight_lock: cluster

- name: Restore the volumes
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __own: "{{ __plan.hosts[inventory_hostname] | default([]) }}"
    __unpacked: "{{ __run.folders.backups }}/.restored"
  tasks:
    - name: Leave out hosts that are not in the cluster
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __present

    - name: Find each node's volumes
      monsterstack.swarm._volume_restore:
        call: find
      register: __found

    - name: List the snapshots, and the services that mount volumes
      monsterstack.swarm._volume_backup_info:
        call: read
        arguments:
          snapshots: "{{ archive is not defined }}"
      register: __listed
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: Read the archive
      monsterstack.swarm._controller:
        call: archive.read
        arguments:
          archives: "{{ archive }}"
          folder: "{{ __run.folders.backups }}"
          local_dir: "{{ __unpacked }}"
          keys: "{{ __backup_keys }}"
      register: __opened
      run_once: true
      when: archive is defined

    - name: Decide what is restored where
      ansible.builtin.set_fact:
        __plan: "{{ __request | monsterstack.swarm._restore_plan(__listed.volumes,
          dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'preflight_host'))),
          dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__found'))),
          __listed.snapshots | default([]), __opened.archives | default([])) }}"
      run_once: true
      vars:
        __request:
          stack: "{{ __stack }}"
          stamp: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
          volume: "{{ volume | default('') | string }}"
          snapshot: "{{ snapshot | default('') | string }}"
          before_release: "{{ before_release | default(0) | int }}"
          again: "{{ again | default(false) | bool }}"
          from_cluster: "{{ from_cluster | default('') | string }}"
          founded: "{{ __listed.founded }}"
          cluster: "{{ __listed.cluster | default('') }}"
          joined: "{{ __listed.joined | default(0) }}"
          active: "{{ __listed.active[__stack] | default({}) }}"

    - name: Print the plan
      monsterstack.swarm.say:
        lines: "{{ __plan.errors or __plan.lines }}"
        refuse: "{{ __plan.errors | length > 0 }}"
      run_once: true

    - name: Print whether the data is older than a migration
      monsterstack.swarm.say:
        lines: "{{ __listed | monsterstack.swarm._restored_releases(__plan.hosts.values() | flatten | map(attribute='source') | list) }}"
      run_once: true

    - name: Replace the data
      when: __plan.hosts | length > 0
      block:
        - name: Unpack the volumes on the controller
          monsterstack.swarm._controller:
            call: archive.unpack
            arguments:
              archives: "{{ __opened.archives | map(attribute='path') }}"
              members: "{{ __plan.hosts.values() | flatten | map(attribute='file') }}"
              local_dir: "{{ __unpacked }}"
              keys: "{{ __backup_keys }}"
          run_once: true
          when: archive is defined and not ansible_check_mode

        - name: Read the passwords that the databases must keep
          monsterstack.swarm._database_password:
            call: describe
          register: restore_passwords
          delegate_to: "{{ preflight_plan.primary }}"
          run_once: true

        - name: Stop the services and exchange the data
          ansible.builtin.import_tasks: tasks/volumes_replace.yml
          vars:
            preflight_recovers: true
      always:
        - name: Remove the scratch volumes
          monsterstack.swarm._volume_restore:
            call: discard
            arguments:
              volumes: "{{ __own }}"
              refresh: "{{ __plan.remote }}"
          when: __own | length > 0 or __plan.remote | length > 0

        - name: Remove the unencrypted copies on the controller
          ansible.builtin.file:
            path: "{{ __unpacked }}"
            state: absent
          delegate_to: localhost
          become: false
          run_once: true
          when: archive is defined

    - name: Start the services and unlock the cluster
      ansible.builtin.import_tasks: tasks/volumes_resume.yml

    - name: Print the restored volumes
      monsterstack.swarm.say:
        lines: "Restored on {{ inventory_hostname }}: {{ __own | map(attribute='name') | join(', ') }}."
      when: __own | length > 0 and not ansible_check_mode
