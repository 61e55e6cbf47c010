---
# ansible-playbook playbooks/stop.yml [-e stack=shop] [-e services=web,worker]: stops a stack's services; their scale, secrets and volumes stay.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_from_record: true
    preflight_cluster: true

- name: Stop the stack
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Protect the data outside volumes
      monsterstack.swarm._controller:
        call: container_data.protect
        arguments:
          stack: "{{ __stack }}"
          services: "{{ __run.services or omit }}"
          jobs: false
      register: __protected

    - name: Save a copy of the data
      monsterstack.swarm._container_save:
        call: save
        arguments:
          tasks: "{{ item.tasks }}"
          required: true  # stopping deletes the containers
      loop: "{{ __protected.to_save | default([]) }}"
      loop_control: {label: "{{ item.node }}"}
      delegate_to: "{{ item.node }}"
  roles:
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: stop.yml}
      vars:
        stack_name: "{{ __stack }}"
        stack_services: "{{ __run.services }}"
