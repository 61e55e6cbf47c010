---
# For upgrade_database.yml and start.yml, under the stack's lock. If the upgrade of the service __returning has not ended,
# its old server runs again with its data. A new server that may have accepted a write stays instead.
- name: Read the way back
  monsterstack.swarm._database_upgrade:
    call: find_way_back
    arguments:
      stack: "{{ __stack }}"
      service: "{{ __returning }}"
  register: __way

- name: Take the way back
  when: __way.volumes | length > 0
  block:
    - name: Stop the database
      monsterstack.swarm._volume_services:
        call: stop
        arguments:
          services: ["{{ __stack }}_{{ __returning }}"]

    - name: Move the old data back
      monsterstack.swarm._volume_restore:
        call: take_back
        arguments:
          volumes: "{{ __way.volumes }}"
      delegate_to: "{{ __cluster.by_hostname[__way.hostname] if __way.hostname is defined else inventory_hostname }}"
      register: __returned

    - name: Give the database the image for its data
      monsterstack.swarm._database_upgrade:
        call: settle
        arguments:
          stack: "{{ __stack }}"
          service: "{{ __returning }}"
          earlier: "{{ __returned }}"

    - name: Start the database
      monsterstack.swarm._volume_services:
        call: start
        arguments:
          services: ["{{ __stack }}_{{ __returning }}"]
          first: ["{{ __stack }}_{{ __returning }}"]

    - name: Print why the new version stays
      monsterstack.swarm.say:
        lines: >-
          {{ __returning }} stays on {{ __way.volumes[0].source }}, which may have accepted writes.
          The old data is in {{ __way.volumes[0].aside }}.
      when: not __returned.has_old_data
