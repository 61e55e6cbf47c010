---
# For site.yml: plays on these hosts work on all stacks at the same time, and one that fails stops no other.
- name: A host for each of several stacks
  ansible.builtin.add_host: "{{ __stack_host }}"
  loop: "{{ __inputs_all | list if __several_stacks else [] }}"
  changed_when: false
  no_log: true  # the inventory's variables go with it, and may hold passwords
  vars:
    __stack_host: "{{ lookup('monsterstack.swarm.stack_host', item, through=survey_plan.primary, group='several_stacks') }}"
  tags: [always]

- name: End here where that was all
  ansible.builtin.meta: end_play
  when: not (survey_started or 'needs_lock' in groups)
  tags: [always]

- name: Refuse to release a stack that is stopped
  monsterstack.swarm.say:
    refuse: true
    lines: "The stack {{ __stack }} is stopped. Start it first: ansible-playbook playbooks/start.yml -e stack={{ __stack }}"
  run_once: true
  when: survey_started and __stack_stopped
  tags: [always]

- name: Lock the cluster
  ansible.builtin.import_tasks: lock.yml
  when: survey_lock | length > 0 and 'needs_lock' in groups
  tags: [always]
