---
- name: Join | Gather facts again
  ansible.builtin.import_role:
    name: monsterstack.swarm.preflight
    tasks_from: look.yml
  vars:
    preflight_services: false  # the plan would keep the labels of their data from the machines that were restored

- name: Join | Plan the joins
  monsterstack.swarm._controller:
    call: cluster_plan.make
    arguments:
      managers: "{{ recover_quorum_managers }}"
      workers: "{{ recover_quorum_workers }}"
  register: recover_quorum_plan
  run_once: true

- name: Join | Lock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: taken
    wait: "{{ recover_quorum_lock_wait }}"
  delegate_to: "{{ recover_quorum_plan.primary }}"
  run_once: true

- name: Join | Join the missing nodes
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
  vars:
    swarm_credentials_dir: "{{ recover_quorum_credentials_dir }}"
    swarm_node_addresses: "{{ hostvars | monsterstack.swarm._node_addresses(recover_quorum_managers + recover_quorum_workers) }}"
    # What they were is no member of this quorum: it is removed below, without being demoted.
    swarm_plan: "{{ recover_quorum_plan | combine({'replace': []}) }}"
    # Their labels come back below; what they have is not weighed here.
    swarm_purge_labels: false
    swarm_nodes: "{{ hostvars | monsterstack.swarm._node_specs(ansible_play_hosts, recover_quorum_pins) }}"

- name: Join | Restore their labels and remove the stale nodes
  monsterstack.swarm._swarm:
    call: remove_stale_nodes
  delegate_to: "{{ recover_quorum_plan.primary }}"
  run_once: true
  register: recover_quorum_twins

- name: Join | Unlock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: released
  delegate_to: "{{ recover_quorum_plan.primary }}"
  run_once: true
  when: not recover_quorum_keep_lock
