---
# Tasks of the stack's own, on the controller.
- name: Hook | Run the hook
  block:
    - name: Hook | Include the hook's tasks
      ansible.builtin.include_tasks:
        file: "{{ stack_plan.work.hooks[__stack_hook] }}"
        apply:
          delegate_to: localhost
          become: false
          vars:
            ansible_connection: local
            ansible_python_interpreter: "{{ ansible_playbook_python }}"
            # Hooks may read the public inputs that stack_resolved_config stands in for. New fields need no line.
            stack_before: "{{ __stack_config.before }}"
            stack_cluster: "{{ __stack_config.cluster }}"
            stack_configs: "{{ __stack_config.configs }}"
            stack_defer: "{{ __stack_config.defer }}"
            stack_document: "{{ __stack_config.document }}"
            stack_force: "{{ __stack_config.force }}"
            stack_hooks: "{{ __stack_config.hooks }}"
            stack_image_info: "{{ __stack_config.image_info }}"
            stack_images: "{{ __stack_config.images }}"
            stack_keep_images: "{{ __stack_config.keep_images }}"
            stack_lint_remarks: "{{ __stack_config.lint_remarks }}"
            stack_lint_rules: "{{ __stack_config.lint_rules }}"
            stack_nodes: "{{ __stack_config.nodes }}"
            stack_pipeline: "{{ __stack_config.pipeline }}"
            stack_recorded: "{{ __stack_config.recorded }}"
            stack_recreate: "{{ __stack_config.recreate }}"
            stack_registries: "{{ __stack_config.registries }}"
            stack_release_tag: "{{ __stack_config.release_tag }}"
            stack_scale: "{{ __stack_config.scale }}"
            stack_secrets_kept: "{{ __stack_config.secrets_kept }}"
            stack_serial: "{{ __stack_config.serial }}"
            stack_settings: "{{ __stack_config.settings }}"
            stack_tag_from: "{{ __stack_config.tag_from }}"
            stack_template: "{{ __stack_config.template }}"
            stack_volumes: "{{ __stack_config.volumes }}"
      vars:
        hook:
          stack: "{{ stack_plan.work.stack }}"
          tag: "{{ stack_plan.work.tag }}"
          plan: "{{ stack_plan.plan }}"
          # A release that ended before its outcome has failed.
          verdict: "{{ stack_record.outcome.verdict | default('failed' if __stack_begun else none) }}"
          services: "{{ stack_record.outcome.services | default({}) }}"
  rescue:
    - name: Hook | Fail the run
      monsterstack.swarm._release_finish:
        after: hook
        results:
          hook: "{{ __stack_hook }}"
          error: "{{ ansible_failed_result.msg | default('') }}"
