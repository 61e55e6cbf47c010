---
# ansible-playbook playbooks/volume_keep.yml [-e service=web] [-e path=/app/media]: moves the data in a task's container
# into volumes. The release stops the service and copies it: see keep_data.yml of the role stack.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    survey_operation: volume_keep
    survey_cluster: true

- name: Keep the data
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __kept: "{{ __planned.plan }}"
  tasks:
    - name: Find the data in running and ended tasks
      monsterstack.swarm._volume_keep:
        state: found
        stack: "{{ __stack }}"
        services: "{{ [service] if service is defined else [] }}"
        paths: "{{ [lookup('monsterstack.swarm.typed_phrase', 'path')] if path is defined else [] }}"
        to_folder: "{{ to_folder | default('') }}"
      loop: "{{ __present }}"
      delegate_to: "{{ item }}"
      register: __before

    - name: Plan the volumes
      monsterstack.swarm._project_keep:
        state: planned
        task: "{{ task | default('') }}"
        found: "{{ dict(__present | zip(__before.results)) }}"
      register: __planned

    - name: Copy the data into unused volumes
      monsterstack.swarm._volume_keep:
        state: copied
        copy: "{{ item }}"
      loop: "{{ __kept.early }}"
      loop_control: {label: "{{ item.volume }}"}
      delegate_to: "{{ item.node }}"

    - name: Stop a service that has its volumes already
      monsterstack.swarm._volume_keep:
        state: halted
        stack: "{{ __stack }}"
        services: "{{ __kept.services }}"
      when: __kept.halts_first

    - name: Add the volumes, and release them
      monsterstack.swarm._project_keep:
        state: released
        plan: "{{ __kept }}"
      when: __kept.copies | length > 0 or __kept.advice | length > 0

    - name: Check the new tasks
      when: __kept.copies | length > 0 and not ansible_check_mode
      block:
        - name: Look for files at the old paths
          monsterstack.swarm._volume_keep:
            state: found
            stack: "{{ __stack }}"
            paths: "{{ __kept.moves | list }}"
          loop: "{{ __present if __kept.moves else [] }}"
          delegate_to: "{{ item }}"
          register: __after

        - name: Print the result
          monsterstack.swarm._project_keep:
            state: verified
            plan: "{{ __kept }}"
            found: "{{ dict(__present | zip(__after.results)) }}"
