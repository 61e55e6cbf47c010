---
- name: Database end | Without a copy or a rollback, start the old database, and then its writers
  ansible.builtin.include_tasks: start.yml
  vars:
    stack_services: "{{ __stack_group }}"
  loop: "{{ [[__stack_database.service], __stack_database.writers] | select if __stack_database else [] }}"
  loop_control:
    loop_var: __stack_group
  when: __stack_is_copying | default(false) and stack_record.outcome.rollback | default(none) is falsy

# The page stays only behind a failed run that leaves the writers stopped.
- name: Database end | Turn the maintenance page off
  monsterstack.swarm._database_reopen:
    call: reopen
    arguments:
      stack: "{{ stack_plan.work.stack }}"
  when: __stack_is_copying | default(false) or stack_record.outcome.rollback | default(none) is truthy
    or not stack_record.outcome.in_step | default(true)

- name: Database end | Record the move
  monsterstack.swarm._database_move:
    call: record
    arguments:
      stack: "{{ stack_plan.work.stack }}"
  when: not ansible_check_mode
