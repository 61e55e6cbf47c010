---
# What a release needs before the first service changes. Nobody else changes what runs any more.
- name: Refuse to start what somebody stopped while this run waited
  monsterstack.swarm.say:
    refuse: true
    lines: "The stack {{ __stack }} was stopped while this run waited for its lock, so nothing of it is released."
  when: (__stack_running.running | default({})).values() | selectattr('stopped', 'defined') | selectattr('stopped') | length > 0
  tags: [images, stack]

- name: Take together what this run means by the stack
  ansible.builtin.import_role:
    name: monsterstack.swarm.survey
    tasks_from: inputs.yml
  tags: [images, stack]

# So that this manager can push, and every node can pull.
- name: Log in at the registry
  ansible.builtin.import_role:
    name: monsterstack.swarm.registry
    tasks_from: login.yml
  tags: [images, stack]

- name: Resolve the images
  ansible.builtin.import_role:
    name: monsterstack.swarm.images
  when: not release_recorded
  tags: [images, stack]

- name: Compare the sources with the images
  ansible.builtin.import_tasks: sources.yml
