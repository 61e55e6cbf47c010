---
# Sends the scratch volume of __stack_transfer to another node, as a move sends a volume.
- name: Keep transfer | Send the files
  vars:
    __stack_copies: [{source: "{{ __stack_transfer.volume }}", target: "{{ __stack_transfer.volume }}"}]
  block:
    - name: Keep transfer | Create a network for the two nodes
      community.docker.docker_network:
        name: "{{ __stack_move_network }}"
        driver: overlay
        attachable: true
        driver_options: "{{ {'encrypted': 'true'} if stack_plan.request.config.cluster.encryption | default(true) else {} }}"

    - name: Keep transfer | Serve the files
      monsterstack.swarm._volume_copy:
        call: serve
        arguments:
          copies: "{{ __stack_copies }}"
      delegate_to: "{{ __stack_transfer.sender }}"
      register: __stack_served

    - name: Keep transfer | Copy the files
      monsterstack.swarm._volume_copy:
        call: begin
        arguments:
          copies: "{{ __stack_copies }}"
          address: "{{ __stack_served.address }}"
          size: "{{ __stack_transfer.size }}"
      delegate_to: "{{ __stack_transfer.receiver }}"

    - name: Keep transfer | Verify the files
      monsterstack.swarm._volume_copy:
        call: complete
        arguments:
          copies: "{{ __stack_copies }}"
          address: "{{ __stack_served.address }}"
      delegate_to: "{{ __stack_transfer.receiver }}"
  always:
    - name: Keep transfer | Remove the containers
      monsterstack.swarm._volume_copy:
        call: clean
      loop: ["{{ __stack_transfer.sender }}", "{{ __stack_transfer.receiver }}"]
      delegate_to: "{{ item }}"

    # Swarm counts the containers for a moment after they have gone.
    - name: Keep transfer | Remove the network
      community.docker.docker_network:
        name: "{{ __stack_move_network }}"
        state: absent
      register: __stack_unplugged
      until: __stack_unplugged is success
      retries: 15
      delay: 2
