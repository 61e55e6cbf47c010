---
# ansible-playbook playbooks/volume_load.yml -e stack=shop-staging [-e snapshot=now]: replaces an instance's data with
# that of its original stack, which is only read. If it is interrupted, run it again.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: volume_load
    preflight_cluster: true

- name: Load production's data
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars_files: [vars/common.yml]
  vars:
    __own: "{{ __plan.hosts[inventory_hostname] | default([]) }}"
    __keys: "{{ __inputs.databases | default({}) | list }}"
    __unpacked: ""
    __postgres_dump: ""
    __original: "{{ lookup('monsterstack.swarm._stack_file', __stack, folder=true) | basename }}"
  tasks:
    - name: Leave out hosts that are not in the cluster
      ansible.builtin.meta: end_host
      when: inventory_hostname not in __present

    # Production is only read, and a load may take hours. So only the instance is locked.
    - name: Lock the instance
      monsterstack.swarm._stack_lock:
        stack: "{{ __stack }}"
        state: taken
        wait: "{{ __lock_wait }}"
      register: __locked
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: Gather the facts again if another run has worked meanwhile
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: look.yml
      when: __locked.others_worked | default(false)

    - name: Reject an instance that strangers could get the data from
      monsterstack.swarm._instance_openings:
        call: check
        arguments:
          stack: "{{ __stack }}"
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: Back production up
      monsterstack.swarm._volume_backup:
        call: back_up_stack
        arguments:
          stack: "{{ __original }}"
      when: snapshot | default('') == 'now'

    - name: Find each node's volumes
      monsterstack.swarm._volume_restore:
        call: find
      register: __found

    - name: List the snapshots, and the services that mount volumes
      monsterstack.swarm._volume_backup_info:
        call: read
      register: __listed
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: List the databases of the stack postgres
      monsterstack.swarm._pgcluster:
        call: execute
        arguments:
          command: status
      register: __postgres
      when: __keys | length > 0

    - name: Decide what is loaded where
      monsterstack.swarm._controller:
        call: volume_load.plan
        arguments:
          stack: "{{ __stack }}"
          original: "{{ __original }}"
          keys: "{{ __keys }}"
          volume: "{{ volume | default('') | string }}"
          again: "{{ again | default(false) | bool }}"
          choice:
            snapshot: "{{ snapshot | default('') | string }}"
            from_cluster: "{{ from_cluster | default('') | string }}"
      register: __plan
      run_once: true

    - name: Print the plan
      monsterstack.swarm.say:
        lines: "{{ __plan.errors or __plan.lines }}"
        refuse: "{{ __plan.errors | length > 0 }}"
      run_once: true

    # The databases come first, because a repeated run finds out from the volumes whether it is needed.
    - name: Copy the databases of the stack postgres
      ansible.builtin.include_tasks: tasks/postgres_command.yml
      vars:
        __postgres_command: restore
        __postgres_request: "{{ __copy }}"
      loop: "{{ __plan.databases if inventory_hostname == preflight_plan.primary else [] }}"
      loop_control: {loop_var: __copy, label: "{{ __copy.database }}"}

    - name: Replace the volumes' data
      when: __plan.hosts | length > 0
      block:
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

    - name: Start the services
      ansible.builtin.import_tasks: tasks/volumes_resume.yml

    - name: Unlock the instance
      monsterstack.swarm._stack_lock:
        stack: "{{ __stack }}"
        state: released
      delegate_to: "{{ preflight_plan.primary }}"
      run_once: true

    - name: Print the result
      monsterstack.swarm.say:
        lines: "{{ __stack }} has the data of {{ __original }}."
      run_once: true
      when: not ansible_check_mode
