---
# The work of _release_begin in separate tasks, where its one call cannot do it.
- name: Start again from what another run has left
  ansible.builtin.include_tasks:
    file: outdated.yml
    apply:
      tags: [stack]
  when: stack_plan.is_outdated | default(false)
  tags: [stack]

- name: Log in, resolve and build the images
  ansible.builtin.include_tasks:
    file: login_first.yml
    apply:
      tags: [images, stack]
  when: __inputs.needs_login or __inputs.unknown | length > 0
  tags: [images, stack]

- name: Decide
  ansible.builtin.import_role:
    name: monsterstack.swarm.stack
    tasks_from: decide.yml
    rolespec_validate: false
  vars:
    stack_locked: true
  tags: [stack]
