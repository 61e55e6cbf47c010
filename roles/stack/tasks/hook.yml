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
