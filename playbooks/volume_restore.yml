---
# ansible-playbook playbooks/volume_restore.yml -e stack=shop [-e volume=data] [-e snapshot=ID | -e archive=FILE]:
# restores volumes into the running cluster, and keeps the data that they had. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: survey.yml
  vars:
    survey_operation: volume_restore
    survey_cluster: true
    survey_lock: cluster

- name: Restore the volumes
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __own: "{{ __plan.hosts[inventory_hostname] | default([]) }}"
    __unpacked: "{{ __run.folders.backups }}/.restored"
    __archives: &archives
      stack: "{{ __stack }}"
      folder: "{{ __run.folders.backups }}"
      local_dir: "{{ __unpacked }}"
      credentials_dir: "{{ credentials_folder }}"
      keys: "{{ __backup_keys }}"
  tasks:
    - name: Leave out hosts that are not in the cluster
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __present

    - name: Find each node's volumes
      monsterstack.swarm._volume_restore:
        state: found
      register: __found

    - name: List the snapshots, and the services that mount volumes
      monsterstack.swarm._volume_backup_info:
        snapshots: "{{ archive is not defined }}"
      register: __listed
      delegate_to: "{{ survey_plan.primary }}"
      run_once: true

    - name: Read the archive
      monsterstack.swarm.sealed_archive:
        <<: *archives
        archives: "{{ archive }}"
        state: read
      register: __opened
      run_once: true
      when: archive is defined

    - name: Decide what is restored where
      ansible.builtin.set_fact:
        __plan: "{{ __request | monsterstack.swarm._restore_plan(__listed.volumes,
          dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, 'survey_host'))),
          dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars, '__found'))),
          __listed.snapshots | default([]), __opened.archives | default([])) }}"
      run_once: true
      vars:
        __request:
          stack: "{{ __stack }}"
          stamp: "{{ now(utc=true, fmt='%Y%m%dT%H%M%SZ') }}"
          volume: "{{ volume | default('') | string }}"
          snapshot: "{{ snapshot | default('') | string }}"
          again: "{{ again | default(false) | bool }}"

    - name: Print the plan
      monsterstack.swarm.say:
        lines: "{{ __plan.errors or __plan.lines }}"
        refuse: "{{ __plan.errors | length > 0 }}"
      run_once: true

    - name: Replace the data
      when: __plan.hosts | length > 0
      block:
        - name: Send the archive's volumes to their nodes
          when: archive is defined and not ansible_check_mode
          block:
            - name: Unpack the volumes on the controller
              monsterstack.swarm.sealed_archive:
                <<: *archives
                state: unpacked
                archives: "{{ __opened.archives | map(attribute='path') }}"
                members: "{{ __plan.hosts.values() | flatten | map(attribute='file') }}"
              run_once: true

            - name: Create a temporary folder on the node
              ansible.builtin.file:
                path: /var/lib/monsterstack-swarm-archive
                state: directory
                mode: "0711"
              when: __own | length > 0

            - name: Copy the volumes to the node
              ansible.builtin.copy:
                src: "{{ __unpacked }}/{{ item.file }}"
                dest: /var/lib/monsterstack-swarm-archive/{{ item.name }}.tar
                mode: "0600"
              loop: "{{ __own }}"
              loop_control:
                label: "{{ item.name }}"
              diff: false

        - name: Restore into scratch volumes, while the services run
          monsterstack.swarm._volume_restore:
            state: staged
            volumes: "{{ __own }}"
          when: __own | length > 0

        - name: Stop the services
          monsterstack.swarm._volume_services:
            state: stopped
            services: "{{ __plan.stop }}"
          delegate_to: "{{ survey_plan.primary }}"
          run_once: true

        - name: Move the present data aside, and the restored data in
          monsterstack.swarm._volume_restore:
            state: replaced
            volumes: "{{ __own }}"
          when: __own | length > 0
      always:
        - name: Remove the scratch volumes
          monsterstack.swarm._volume_restore:
            state: discarded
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

    - name: Start the services
      monsterstack.swarm._volume_services:
        state: started
        services: "{{ __plan.start }}"
      register: __started
      delegate_to: "{{ survey_plan.primary }}"
      run_once: true
      when: __plan.start | length > 0

    - name: Wait until the services are healthy
      monsterstack.swarm.stack_verdict:
        stack: "{{ __stack }}"
        services: "{{ __own_started }}"
        timeout: "{{ stack_timeout | default(0) | int or omit }}"
        patience: "{{ stack_patience | default(90) }}"
      register: __verdict
      delegate_to: "{{ survey_plan.primary }}"
      run_once: true
      vars:
        __own_started: "{{ hostvars[survey_plan.primary].survey_host.stacks[__stack].services | map('regex_replace', '^', __stack ~ '_')
          | select('in', __started.services) | map('regex_replace', '^' ~ __stack ~ '_', '') | list }}"
      when: __started is changed and __own_started | length > 0

    - name: Print the state of the services
      monsterstack.swarm.say:
        lines: "{{ __verdict.summary }}"
      run_once: true
      when: __verdict is not skipped

    - name: Unlock the cluster
      monsterstack.swarm.stack_lock:
        scope: cluster
        state: released
      delegate_to: "{{ survey_plan.primary }}"
      run_once: true
