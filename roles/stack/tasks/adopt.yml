---
# An entry point, for a stack that somebody else deployed. It has to be a plain stack file.
- name: Adopt | Compare the stack file with what runs, and record that
  monsterstack.swarm._stack_adoption:
    call: adopt
    arguments:
      stack: "{{ stack_name }}"
      document: "{{ __stack_config.document }}"
      images: "{{ __stack_config.images }}"
      built: "{{ stack_built }}"
      settings: "{{ __stack_config.settings }}"
      secret_names: "{{ stack_secrets | monsterstack.swarm._secret_names(stack_name, stack_secret_key, stack_running.adopted | default({}))
        | combine(__stack_config.secrets_kept) }}"
      config_names: "{{ __stack_config.configs | monsterstack.swarm._secret_names(stack_name, stack_secret_key, stack_running.adopted | default({}),
        kind='config') }}"
      configs: "{{ __stack_config.configs }}"
      tag: "{{ __stack_config.release_tag }}"
      tag_from: "{{ __stack_config.tag_from }}"
      who: "{{ stack_who }}"
      force: "{{ __stack_config.force }}"
  vars:
    __stack_config: "{{ stack_resolved_config or {'document': stack_document, 'images': stack_images, 'settings': stack_settings,
      'secrets_kept': stack_secrets_kept, 'configs': stack_configs, 'release_tag': stack_release_tag, 'tag_from': stack_tag_from,
      'force': stack_force} }}"
  register: stack_adopted

- name: Adopt | Print the result
  monsterstack.swarm.say:
    lines: "{{ stack_adopted.lines }}"
