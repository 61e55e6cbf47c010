---
# Nodes join through one TCP port. A release would be the first to notice that the others are closed, and get the blame.
- name: Paths | Test the network between the nodes
  # The probes are IPv4 packets.
  when: swarm_node_addresses.values() | select('search', ':') | length == 0
  block:
    - name: Paths | Send packets between all nodes
      ansible.builtin.import_tasks: checkup.yml
      vars:
        __swarm_patience: 30  # it ends as soon as all have heard each other; new nodes are busy

    - name: Paths | Report blocked paths
      monsterstack.swarm._controller:
        call: doctor.diagnose
        arguments:
          managers: "{{ swarm_node_addresses | select('in', swarm_managers) }}"
          workers: "{{ swarm_node_addresses | reject('in', swarm_managers) }}"
          data_port: "{{ __swarm_peer_port }}"
          paths: {encrypted: "{{ swarm_needs_esp }}", fail: "{{ not swarm_force }}"}
      run_once: true

- name: Paths | Mark the network test as done
  ansible.builtin.file:
    path: "{{ __swarm_unchecked_file }}"
    state: absent
