---
# An entry point, for a stack that was adopted: it has no plan.
- name: Compose file | Render the stack file
  monsterstack.swarm._release_plan:
    step: render
  register: __stack_rendered

- name: Compose file | Save the stack file on the manager
  monsterstack.swarm._files:
    call: write_private
    arguments:
      path: "{{ stack_dir }}/{{ stack_name }}/compose.yml"
      text: "{{ __stack_rendered.text }}"
