---
# ansible-playbook playbooks/restart.yml [-e service=frontend]: new tasks of the release that runs, one service after the other.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_from_record: true
    preflight_cluster: true
    preflight_started: true
    preflight_short: true

- name: Restart the services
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
          services: "{{ [service] if service is defined else omit }}"
          jobs: "{{ service is defined }}"
      register: __protected

    - name: Save a copy of the data
      monsterstack.swarm._container_save:
        call: save
        arguments:
          tasks: "{{ item.tasks }}"
      loop: "{{ __protected.to_save | default([]) }}"
      loop_control: {label: "{{ item.node }}"}
      delegate_to: "{{ item.node }}"

    - name: Announce the downtime
      monsterstack.swarm._controller:
        call: downtime.confirm
        arguments:
          interruption: restart
          stack: "{{ __stack }}"
          services: "{{ [service] if service is defined else [] }}"
  roles:
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_probe: "{{ __endpoint.wanted_probe }}"
      guard_work: {name: monsterstack.swarm.stack, tasks_from: restart.yml}
      guard_refusal: "{{ 'The services are restarted, but %s requests failed (fail_on_loss).' if __run.fail_on_loss else '' }}"
      vars:
        stack_name: "{{ __stack }}"
        stack_services: "{{ [service] if service is defined else [] }}"
        stack_watch: "{{ watch | default(true) }}"
