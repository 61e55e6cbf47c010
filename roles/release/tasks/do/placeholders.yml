---
# For recover.yml: all that a first release needs before its data can be restored. No task starts, and nothing is recorded.
- name: With the stack's lock
  block:
    # The playbooks read its result by the role guard's name for it.
    - name: Lock the stack  # noqa: var-naming[no-role-prefix]
      monsterstack.swarm.stack_lock:
        stack: "{{ __stack }}"
        state: taken
        wait: "{{ __lock_wait }}"
      register: guard_running

    - name: Resolve the stack configuration
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: inputs.yml

    - name: Log in, resolve and build the images
      ansible.builtin.import_tasks: supply.yml
      when: __inputs.needs_login or __inputs.unknown | length > 0

    - name: Deploy the placeholders
      ansible.builtin.import_role:
        name: monsterstack.swarm.stack
        tasks_from: placeholders.yml
      vars:
        stack_locked: true
        stack_lint_rules: "{{ stack_resolved_config.lint_rules
          | combine({'ignore': {'bind-missing': 'the restore creates host folders', 'ignore-unused': 'the stack may have none'}}, recursive=true) }}"
  always:
    - name: Unlock the stack
      monsterstack.swarm.stack_lock:
        stack: "{{ __stack }}"
        state: released
