---
# Also called by name, on all nodes at once. The call `doctor.diagnose` reads the results.
# Addresses and port come from every host's facts, so evaluating them on each host would take quadratic time.
- name: Checkup | Collect the nodes' addresses
  ansible.builtin.set_fact:
    __swarm_peers: "{{ swarm_node_addresses }}"
    __swarm_peer_port: "{{ hostvars | monsterstack.swarm._swarm_data_port(swarm_node_addresses | list) }}"
  run_once: true

- name: Checkup | Test network paths, services, disks and certificates
  vars:
    __swarm_count: "{{ __swarm_peers | length }}"
    __swarm_rounds: "{{ (__swarm_count | int / ansible_forks | int) | round(0, 'ceil') | int }}"
    # An idle engine pings one peer per second, in a new order each round. So a peer may wait two rounds for gossip.
    __swarm_seconds: "{{ __swarm_patience | default(10) + 2 * __swarm_count | int + (0 if __swarm_rounds | int == 1 else 4 * __swarm_rounds | int) }}"
  monsterstack.swarm._node_checkup:
    call: examine
    arguments:
      address: "{{ __swarm_peers[inventory_hostname] }}"
      peers: "{{ __swarm_peers | dict2items | rejectattr('key', 'equalto', inventory_hostname) | items2dict }}"
      managers: "{{ swarm_managers }}"
      data_port: "{{ __swarm_peer_port }}"
      data_root: "{{ swarm_host_info.engine.data_root }}"
      containerd_root: "{{ swarm_host_info.engine.containerd_root }}"
      seconds: "{{ __swarm_seconds }}"
  register: swarm_checkup
  # A node hears only those that send while it listens. With fewer forks than nodes the last would
  # begin when the first have ended, so all work in the background then.
  async: "{{ 0 if __swarm_rounds | int == 1 else __swarm_seconds | int + 300 }}"
  poll: 0
  check_mode: false  # it changes nothing, and nothing can be started in the background otherwise
  changed_when: false

- name: Checkup | Wait for the test results
  monsterstack.swarm._node_checkup:
    call: collect
    arguments:
      job: "{{ swarm_checkup.ansible_job_id }}"
  register: swarm_checkup_late
  when: swarm_checkup.ansible_job_id is defined
