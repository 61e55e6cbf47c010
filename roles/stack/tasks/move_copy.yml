---
- name: Copy | Install rsync
  ansible.builtin.import_tasks: rsync.yml
  vars:
    __stack_rsync_hosts: "{{ stack_nodes }}"

- name: Copy | Copy, stop, copy the rest, verify
  block:
    - name: Copy | Create a network for the two nodes
      community.docker.docker_network:
        name: "{{ __stack_move_network }}"
        driver: overlay
        attachable: true
        driver_options: "{{ {'encrypted': 'true'} if stack_move.encryption | default(true) else {} }}"
      when: __stack_move_nodes | length > 1

    - name: Copy | Serve the volumes
      monsterstack.swarm._volume_copy:
        call: serve
        arguments:
          copies: "{{ __stack_move.copies }}"
      delegate_to: "{{ stack_nodes[__stack_move.sender] }}"
      register: __stack_served
      when: __stack_move_nodes | length > 1

    - name: Copy | Copy while the services run
      monsterstack.swarm._volume_copy:
        call: begin
        arguments:
          copies: "{{ __stack_move.copies }}"
          address: "{{ __stack_served.address | default('') }}"
          size: "{{ __stack_measured.results[0].size }}"
      delegate_to: "{{ stack_nodes[__stack_move.receiver] }}"

    - name: Copy | Stop the services
      monsterstack.swarm._service_spread:
        call: stop
        arguments:
          stack: "{{ stack_name }}"
          services: "{{ __stack_move.services }}"
          timeout: "{{ stack_timeout | int or omit }}"
      register: __stack_halted

    - name: Copy | Copy the rest, and verify every file
      monsterstack.swarm._volume_copy:
        call: complete
        arguments:
          copies: "{{ __stack_move.copies }}"
          address: "{{ __stack_served.address | default('') }}"
          stack: "{{ stack_name }}"
      delegate_to: "{{ stack_nodes[__stack_move.receiver] }}"
      register: __stack_copied

    - name: Copy | Print what was set aside
      monsterstack.swarm.say:
        lines: "{{ __stack_copied.lines }}"
      when: __stack_copied.lines | length > 0
  rescue:
    - name: Copy | Start the services on the source again
      monsterstack.swarm._service_spread:
        call: start
        arguments:
          stack: "{{ stack_name }}"
          services: "{{ __stack_move.services }}"
      when: __stack_halted is defined

    - name: Copy | End the move
      monsterstack.swarm.say:
        refuse: true
        lines: |-
          {{ stack_move.volume }} is not moved: {{ ansible_failed_result.msg | default('no reason given') }}
          The services keep the source, which is unchanged. The next run continues the copy.
  always:
    - name: Copy | Remove the containers
      monsterstack.swarm._volume_copy:
        call: clean
      loop: "{{ __stack_move_nodes if __stack_move_nodes | length > 1 else [] }}"
      delegate_to: "{{ stack_nodes[item] }}"

    # Swarm counts the containers for a moment after they have gone.
    - name: Copy | Remove the network
      community.docker.docker_network:
        name: "{{ __stack_move_network }}"
        state: absent
      register: __stack_unplugged
      until: __stack_unplugged is success
      retries: 15
      delay: 2
      when: __stack_move_nodes | length > 1
