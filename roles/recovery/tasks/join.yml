---
- name: Join | Gather facts again
  ansible.builtin.import_role:
    name: monsterstack.swarm.survey
    tasks_from: look.yml
  vars:
    survey_services: false  # the plan would keep the labels of their data from the machines that were restored

- name: Join | Plan the joins
  monsterstack.swarm._cluster_plan:
    managers: "{{ recovery_managers }}"
    workers: "{{ recovery_workers }}"
  register: recovery_plan
  run_once: true

- name: Join | Lock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: taken
    wait: "{{ recovery_lock_wait }}"
  delegate_to: "{{ recovery_plan.primary }}"
  run_once: true

- name: Join | Join the missing nodes
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
  vars:
    swarm_credentials_dir: "{{ recovery_credentials_dir }}"
    swarm_node_addresses: "{{ hostvars | monsterstack.swarm._node_addresses(recovery_managers + recovery_workers) }}"
    # What they were is no member of this quorum: it is removed below, without being demoted.
    swarm_plan: "{{ recovery_plan | combine({'replace': []}) }}"
    # Their labels come back below; what they have is not weighed here.
    swarm_purge_labels: false
    swarm_nodes: "{{ hostvars | monsterstack.swarm._node_specs(ansible_play_hosts, recovery_pins) }}"

- name: Join | Restore their labels and remove the stale nodes
  monsterstack.swarm._swarm_twins:
  delegate_to: "{{ recovery_plan.primary }}"
  run_once: true
  register: recovery_twins

- name: Join | Unlock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: released
  delegate_to: "{{ recovery_plan.primary }}"
  run_once: true
  when: not recovery_keep_lock
