---
# One step before the services change: a job, services that others wait for, or new services beside a global
# one that changes. Nobody may start a job again by accident, so it is removed when it has ended.
- name: Before | Copy the data of containers into volumes
  ansible.builtin.include_tasks: keep_data.yml
  when: stack_plan.work.prepare.keeps_before == __stack_step.number

- name: Before | Copy the data of the service that a database replaces
  ansible.builtin.include_tasks: database_move.yml
  when: __stack_database is truthy and __stack_database.before == __stack_step.number

- name: Before | Run one step
  block:
    - name: Before | Wait for a running dump of MySQL, whose locks would stall the job and the site
      monsterstack.swarm._dump_hold:
        call: hold
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          services: "{{ item.value }}"
      loop: "{{ __stack_step.dumps | default({}) | dict2items }}"
      loop_control: {label: "{{ item.key }}"}
      delegate_to: "{{ item.key }}"

    - name: Before | Run {{ __stack_step.services | join(', ') }}
      monsterstack.swarm._release_step:
        number: "{{ __stack_step.number }}"
      register: __stack_step_result

    - name: Before | Keep its verdict for the outcome
      ansible.builtin.set_fact:
        stack_plan: "{{ stack_plan | combine({'early': __stack_step_result.early}, recursive=true) }}"
      no_log: true  # the plan has environment values
  rescue:
    - name: Before | Fail the release
      ansible.builtin.include_tasks: failed_step.yml
  always:
    - name: Before | Let the dumps start again
      monsterstack.swarm._dump_hold:
        call: hold
        arguments:
          stack: "{{ stack_plan.work.stack }}"
      loop: "{{ __stack_step.dumps | default({}) | list }}"
      delegate_to: "{{ item }}"
