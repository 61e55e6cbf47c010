---
- name: Enter | Print which nodes would create or join the swarm
  monsterstack.swarm.say:
    lines: >-
      {{ 'makes a cluster' if inventory_hostname == swarm_plan.init else
         'joins it as ' ~ ('manager' if inventory_hostname in swarm_plan.join_managers else 'worker') }}
  changed_when: true
  when:
    - ansible_check_mode
    - inventory_hostname in [swarm_plan.init] + swarm_plan.join_managers + swarm_plan.join_workers

# Before anything joins: a dead manager counts, a new one beside it would have to outvote it.
- name: Enter | Demote the stale managers of reinstalled machines
  monsterstack.swarm._swarm_members:
    call: change
    arguments:
      demote: "{{ __swarm_earlier_managers }}"
      timeout: "{{ swarm_join_timeout }}"
  delegate_to: "{{ swarm_plan.primary }}"
  run_once: true
  when: __swarm_earlier_managers | length > 0

- name: Enter | Create the swarm
  ansible.builtin.include_tasks: init.yml
  when: swarm_plan.init is not none and not ansible_check_mode

- name: Enter | Join the new nodes
  ansible.builtin.include_tasks: join.yml
  when: (swarm_plan.join_managers + swarm_plan.join_workers) | length > 0 and not ansible_check_mode
