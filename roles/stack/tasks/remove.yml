---
# Called by name, on a manager.
- name: Remove | Remove the stack and its maintenance page
  monsterstack.swarm._stack_absent:
    call: remove_stack
    arguments:
      stack: "{{ stack_name }}"
      alone: "{{ stack_alone }}"
      keep: "{{ stack_keep_volumes }}"
      keep_secrets: "{{ stack_keeps_secrets }}"
      built: "{{ stack_built_images }}"
  register: stack_removed

- name: Remove | Remove its sources from a builder outside the swarm
  ansible.builtin.include_role:
    name: monsterstack.swarm.images
    tasks_from: forget.yml
  vars:
    images_registry: ""
    images_stack: "{{ stack_name }}"
  when: images_builder | default('') | length > 0
