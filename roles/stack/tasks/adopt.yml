---
# An entry point, for a stack that somebody else deployed. It has to be a plain stack file.
- name: Adopt | Compare the stack file with what runs, and record that
  monsterstack.swarm._stack_adoption:
    stack: "{{ stack_name }}"
    document: "{{ stack_document }}"
    images: "{{ stack_images }}"
    built: "{{ stack_built }}"
    settings: "{{ stack_settings }}"
    secret_names: "{{ stack_secrets | monsterstack.swarm._secret_names(stack_name, stack_secret_key, stack_running.adopted | default({}))
      | combine(stack_secrets_kept) }}"
    config_names: "{{ stack_configs | monsterstack.swarm._secret_names(stack_name, stack_secret_key, stack_running.adopted | default({}),
      kind='config') }}"
    configs: "{{ stack_configs }}"
    tag: "{{ stack_release_tag }}"
    tag_from: "{{ stack_tag_from }}"
    who: "{{ stack_who }}"
    force: "{{ stack_force }}"
  register: stack_adopted

- name: Adopt | Print the result
  monsterstack.swarm.say:
    lines: "{{ stack_adopted.lines }}"
