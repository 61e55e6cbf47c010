---
# Called by name, on a manager.
- name: Remove | Its maintenance page
  community.docker.docker_swarm_service:
    name: "{{ stack_name }}-maintenance"
    state: absent

- name: Remove | The stack, services first
  monsterstack.swarm.stack_absent:
    stack: "{{ stack_name }}"
    alone: "{{ stack_alone }}"
    keep: "{{ stack_keep_volumes }}"
  register: stack_removed
