---
# ansible-playbook playbooks/volume_keep.yml [-e service=web] [-e path=/app/media]: merges the data of tasks and saved
# copies into volumes. The release stops the services and copies it: see keep_data.yml of the role stack.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_operation: volume_keep
    preflight_cluster: true

- name: Keep the data
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    __kept: "{{ __decided.plan }}"
  tasks:
    - name: Find the data in tasks and saved copies
      monsterstack.swarm._volume_keep:
        call: find
        arguments:
          stack: "{{ __stack }}"
          node: "{{ item }}"
          services: "{{ [service] if service is defined else [] }}"
          paths: "{{ [lookup('monsterstack.swarm._typed_phrase', 'path')] if path is defined else [] }}"
          to_folder: "{{ to_folder | default('') }}"
      loop: "{{ __present }}"
      delegate_to: "{{ item }}"
      register: __before

    - name: Plan the volumes
      monsterstack.swarm._controller:
        call: project_keep.plan_volumes
        arguments:
          path: "{{ lookup('monsterstack.swarm._typed_phrase', 'path') if path is defined else '' }}"
          found: "{{ dict(__present | zip(__before.results)) }}"
      register: __planned

    - name: Compare the files of several sources
      monsterstack.swarm._volume_keep:
        call: list_sources
        arguments:
          node: "{{ item }}"
          merges: "{{ __planned.compared }}"
      loop: "{{ __planned.nodes }}"
      delegate_to: "{{ item }}"
      register: __listed

    - name: Decide the conflicts
      monsterstack.swarm._controller:
        call: project_keep.decide
        arguments:
          task: "{{ task | default('') }}"
          plan: "{{ __planned.plan }}"
          found: "{{ dict(__present | zip(__before.results)) }}"
          listings: "{{ __listed.results | map(attribute='listings') | list }}"
      register: __decided

    - name: Save a copy of the data, until the application has a new path for it
      monsterstack.swarm._container_save:
        call: save
        arguments:
          stack: "{{ __stack }}"
          services: "{{ __kept.services }}"
      loop: "{{ __present if __kept.advice else [] }}"
      delegate_to: "{{ item }}"

    - name: Save the data of ended tasks, whose containers Swarm may delete
      monsterstack.swarm._volume_keep:
        call: save_ended
        arguments:
          node: "{{ item }}"
          merges: "{{ __kept.merges }}"
      loop: "{{ __kept.merges | map(attribute='parts') | flatten | selectattr('copy_volume') | map(attribute='node') | unique | list }}"
      delegate_to: "{{ item }}"

    - name: Stop the services that have their volumes already
      monsterstack.swarm._volume_keep:
        call: stop
        arguments:
          stack: "{{ __stack }}"
          services: "{{ __kept.services }}"
      when: __kept.halts_first

    - name: Add the volumes, and release them
      monsterstack.swarm._controller:
        call: project_keep.release
        arguments:
          plan: "{{ __kept }}"
      when: __kept.releases or __kept.advice | length > 0

    - name: Check the new tasks
      when: __kept.releases and not ansible_check_mode
      block:
        - name: Look for files at the old paths
          monsterstack.swarm._volume_keep:
            call: find
            arguments:
              stack: "{{ __stack }}"
              node: "{{ item }}"
              paths: "{{ __kept.moves | list }}"
          loop: "{{ __present if __kept.moves else [] }}"
          delegate_to: "{{ item }}"
          register: __after

        - name: Print the result
          monsterstack.swarm._controller:
            call: project_keep.verify
            arguments:
              plan: "{{ __kept }}"
              found: "{{ dict(__present | zip(__after.results)) }}"
