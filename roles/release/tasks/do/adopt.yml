---
- name: Take the stack over alone
  ansible.builtin.import_role:
    name: monsterstack.swarm.guard
  vars:
    guard_stack: "{{ __stack }}"
    guard_lock_wait: "{{ __lock_wait }}"
    guard_work: {name: monsterstack.swarm.release, tasks_from: adopt.yml}
    stack_images: "{{ __inputs.images | combine(__inputs.known) }}"
    stack_built: "{{ __inputs.build | list }}"
    stack_cluster: {}  # routes of the edge come with the first release
