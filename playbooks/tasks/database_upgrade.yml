---
# For upgrade_database.yml. It ends with all services stopped, and the copy in the volume.
- name: Protect the data outside volumes
  monsterstack.swarm._container_data:
    services: "{{ __services }}"
  register: __protected

- name: Save a copy of the data
  monsterstack.swarm._container_save:
    tasks: "{{ item.tasks }}"
  loop: "{{ __protected.to_save | default([]) }}"
  loop_control: {label: "{{ item.node }}"}
  delegate_to: "{{ item.node }}"

- name: Start the old server again after an interruption
  monsterstack.swarm._volume_services:
    state: started
    services: ["{{ __database }}"]
    first: ["{{ __database }}"]
  when: __located.is_interrupted

- name: Replace the data
  block:
    - name: Stop the clients
      monsterstack.swarm._volume_services:
        state: stopped
        services: "{{ __located.clients }}"

    - name: Copy and compare
      block:
        - name: Load a dump into the new version, and compare all rows
          monsterstack.swarm._volume_restore:
            state: staged
            volumes: "{{ __planned.volumes }}"
          delegate_to: "{{ __node }}"
      rescue:
        - name: Start the clients on the old server
          monsterstack.swarm._volume_services:
            state: started
            services: "{{ __located.clients }}"

        - name: Report the failure
          monsterstack.swarm.say:
            lines: ["{{ ansible_failed_result.msg }}", The stack runs on the old version again.]
            refuse: true

    - name: Stop the old server
      monsterstack.swarm._volume_services:
        state: stopped
        services: ["{{ __database }}"]

    - name: Move the copy in, and the old data aside
      monsterstack.swarm._volume_restore:
        state: replaced
        volumes: "{{ __planned.volumes }}"
      delegate_to: "{{ __node }}"
  always:
    - name: Remove the scratch volume
      monsterstack.swarm._volume_restore:
        state: discarded
        volumes: "{{ __planned.volumes }}"
      delegate_to: "{{ __node }}"
