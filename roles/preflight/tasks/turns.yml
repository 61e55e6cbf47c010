---
# Called by name, with the cluster's lock: the group in_turn has those of wants_turn, in the order of their turns.
- name: Announce the downtime
  monsterstack.swarm._controller:
    call: downtime.confirm
    arguments:
      interruption: drain
      nodes: "{{ groups['wants_turn'] | select('in', ansible_play_hosts) }}"
  run_once: true

# A manager that restarts waits for it, and the only one would be lost without it.
- name: Save the unlock key before a manager restarts
  ansible.builtin.include_role:
    name: monsterstack.swarm.swarm
    tasks_from: unlock_key.yml
    apply:
      any_errors_fatal: true  # without the key none of the others has its turn
  vars:
    swarm_plan: "{{ preflight_plan }}"
    swarm_credentials_dir: "{{ credentials_folder }}"
  when: preflight_plan.autolock and not ansible_check_mode

# The leader as the last manager, so that it changes once; without the hosts that the look left out.
- name: Order the nodes as followers, leader, workers
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [in_turn]
  loop: "{{ (__managers | reject('equalto', preflight_plan.leader) + [preflight_plan.leader] + __workers)
    | select('in', groups['wants_turn']) | select('in', ansible_play_hosts) }}"
  changed_when: false
