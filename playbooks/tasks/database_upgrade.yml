---
# For upgrade_database.yml. It ends with the clients stopped and the new server responding, or else it fails.
- name: Protect the data outside volumes
  monsterstack.swarm._controller:
    call: container_data.protect
    arguments:
      services: "{{ __services }}"
  register: __protected

- name: Save a copy of the data
  monsterstack.swarm._container_save:
    call: save
    arguments:
      tasks: "{{ item.tasks }}"
  loop: "{{ __protected.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"

- name: Start the old server again after an interruption
  monsterstack.swarm._volume_services:
    call: start
    arguments:
      services: ["{{ __database }}"]
      first: ["{{ __database }}"]
  when: __located.is_interrupted

- name: Replace the server
  block:
    - name: Stop the clients
      monsterstack.swarm._volume_services:
        call: stop
        arguments:
          services: "{{ __located.clients }}"

    - name: Load a dump into the new version, try its start, and compare all rows
      monsterstack.swarm._volume_restore:
        call: stage
        arguments:
          volumes: "{{ __planned.volumes }}"
      delegate_to: "{{ __node }}"

    - name: Stop the old server
      monsterstack.swarm._volume_services:
        call: stop
        arguments:
          services: ["{{ __database }}"]

    - name: Record the way back
      monsterstack.swarm._database_upgrade:
        call: mark
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
          earlier: "{{ __planned }}"

    - name: Move the copy in, and the old data aside
      monsterstack.swarm._volume_restore:
        call: replace
        arguments:
          volumes: "{{ __planned.volumes }}"
      delegate_to: "{{ __node }}"

    - name: Start the new server
      monsterstack.swarm._database_upgrade:
        call: switch
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
          earlier: "{{ __planned }}"
      register: __switched

    - name: Wait until the new server responds
      monsterstack.swarm._database_upgrade:
        call: await_server
        arguments:
          service: "{{ service }}"
          earlier: "{{ __switched }}"
      delegate_to: "{{ __node }}"
      when: not ansible_check_mode

    - name: Remove the way back
      monsterstack.swarm._database_upgrade:
        call: unmark
        arguments:
          stack: "{{ __stack }}"
          service: "{{ service }}"
  rescue:
    - name: Return to the old server
      ansible.builtin.include_tasks: database_return.yml
      vars:
        __returning: "{{ service }}"

    - name: Start the services again
      monsterstack.swarm._volume_services:
        call: start
        arguments:
          services: "{{ __services }}"
          first: ["{{ __database }}"]

    - name: Report the failure
      monsterstack.swarm.say:
        lines:
          - "{{ ansible_failed_result.msg }}"
          - >-
            {{ 'The stack runs on the old version again.' if __returned.has_old_data | default(true)
               else 'Correct the cause in the stack file, and run rolling_update.yml.' }}
        refuse: true
  always:
    - name: Remove the scratch volume
      monsterstack.swarm._volume_restore:
        call: discard
        arguments:
          volumes: "{{ __planned.volumes }}"
      delegate_to: "{{ __node }}"
