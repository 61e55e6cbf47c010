---
# ansible-playbook playbooks/rehearse.yml -e stack=shop-staging: releases the files to an instance with production's
# data, and tests whether production's images still work after the migration. Production is only read.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: rehearse
    preflight_cluster: true

- name: Rehearse the release
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Load production's data, and release
      monsterstack.swarm._controller:
        call: further_releases.rehearse
        arguments:
          snapshot: "{{ snapshot | default('') | string }}"
          from_cluster: "{{ from_cluster | default('') | string }}"
      register: __rehearsal_release

    - name: Try production's images on the migrated data
      when: not ansible_check_mode
      block:
        - name: Lock the stack
          monsterstack.swarm._stack_lock:
            stack: "{{ __stack }}"
            state: taken
            wait: "{{ __lock_wait }}"

        - name: Send the requests with production's images, and return to the new ones
          monsterstack.swarm._rehearsal_return:
            call: try_images
            arguments:
              stack: "{{ __stack }}"
              original: "{{ lookup('monsterstack.swarm._stack_file', __stack, folder=true) | basename }}"
              seconds: "{{ __rehearsal_release.seconds }}"
              smoke: "{{ lookup('monsterstack.swarm._context', 'smoke_from_nodes') }}"
          vars:
            ansible_no_target_syslog: true  # a form may have a password
          register: __rehearsed

        - name: Unlock the stack
          monsterstack.swarm._stack_lock:
            stack: "{{ __stack }}"
            state: released

        - name: Print the result
          monsterstack.swarm.say:
            lines: "{{ __rehearsed.result }}"
            refuse: "{{ __rehearsed.rehearsal.can_roll_back is false }}"
