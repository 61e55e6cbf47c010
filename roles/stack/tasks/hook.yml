---
# Tasks of the stack's own, on the controller.
- name: Hook | Run it
  block:
    - name: Hook | Its tasks
      ansible.builtin.include_tasks:
        file: "{{ stack_hooks[__stack_hook] }}"
        apply:
          delegate_to: localhost
          become: false
          vars:
            ansible_connection: local
            ansible_python_interpreter: "{{ ansible_playbook_python }}"
      vars:
        hook:
          stack: "{{ stack_name }}"
          tag: "{{ stack_release_tag }}"
          plan: "{{ stack_plan.plan }}"
          verdict: "{{ none if __stack_hook == 'before' else __stack_became }}"
          services: "{{ {} if __stack_hook == 'before' else stack_result.services | default({}) }}"
  rescue:
    - name: Hook | Say which failed, and what became of the release
      monsterstack.swarm.say:
        refuse: true
        lines: |-
          The hook '{{ __stack_hook }}' of the stack {{ stack_name }} failed ({{ stack_hooks[__stack_hook] }}, {{
            ansible_failed_task.name | default('an include') }}):
          {{ ansible_failed_result.msg | default('no reason given, or the one above', true) }}
          Release {{ stack_release_tag }} {{ 'was not begun: nothing is changed.' if __stack_hook == 'before'
            else 'converged, and stays.' if __stack_became == 'converged'
            else 'was bad before that (' ~ __stack_became | replace('_', ' ') ~ '): the lines above say what runs now.' }}
