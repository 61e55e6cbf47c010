---
# Called by name, for a stack that was adopted: it has no plan.
- name: Compose file | Leave it on the manager
  monsterstack.swarm.private_file:
    path: "{{ __stack_compose_file }}"
    text: "{{ __stack_rendered }}"
