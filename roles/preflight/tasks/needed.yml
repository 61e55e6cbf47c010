---
# For site.yml: plays on these hosts work on all stacks at the same time, and one that fails stops no other.
- name: Add a host for each of several stacks
  ansible.builtin.add_host: "{{ __stack_host }}"
  loop: "{{ __preflight_result.stack_hosts }}"
  changed_when: false
  no_log: true  # the inventory's variables go with it, and may hold passwords
  vars:
    __stack_host: "{{ lookup('monsterstack.swarm._stack_host', item, through=preflight_plan.primary, group='several_stacks') }}"
  tags: [always]

- name: End preflight here if no lock is needed
  ansible.builtin.meta: end_play
  when: "'needs_lock' not in groups"
  tags: [always]

- name: Lock the cluster
  ansible.builtin.import_tasks: lock.yml
  when: preflight_lock | length > 0
  tags: [always]
