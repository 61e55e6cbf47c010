---
# ansible-playbook playbooks/start.yml [-e stack=shop] [-e services=web]: starts stopped services, with the replicas that they had.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_resumes: true
    preflight_skip_unreachable: true
    preflight_from_record: true
    preflight_cluster: true

- name: Start the stack
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  pre_tasks:
    - name: Undo a database's interrupted upgrade
      vars:
        __upgrading: >-
          {{ preflight_host.stacks.get(__stack, {}).get('services', {}) | dict2items
             | selectattr('value.upgrading', 'defined') | map(attribute='key') | list }}
      when: __upgrading | length > 0
      block:
        - name: Lock the stack
          monsterstack.swarm._stack_lock:
            stack: "{{ __stack }}"
            state: taken
            wait: "{{ __lock_wait }}"

        - name: Give the database the image for its data
          ansible.builtin.include_tasks: tasks/database_return.yml
          loop: "{{ __upgrading }}"
          vars:
            __returning: "{{ item }}"

        - name: Unlock the stack
          monsterstack.swarm._stack_lock:
            stack: "{{ __stack }}"
            state: released
  roles:
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: start.yml}
      vars:
        stack_name: "{{ __stack }}"
        stack_services: "{{ __run.services }}"
  tasks:
    - name: Turn off the maintenance page of an interrupted move of a database
      monsterstack.swarm._database_reopen:
        call: reopen
        arguments:
          stack: "{{ __stack }}"
      when: __stack in preflight_host.move_pages | default([])
