---
# After the copy, failure.yml rolls a bad release back.
- name: Database end | Start the old database, and then its writers
  ansible.builtin.include_tasks: start.yml
  vars:
    stack_services: "{{ __stack_group }}"
  loop: "{{ [[__stack_database.service], __stack_database.writers] | select if __stack_database else [] }}"
  loop_control:
    loop_var: __stack_group
  when: __stack_is_copying | default(false)

- name: Database end | Record the move
  monsterstack.swarm._database_moved:
    stack: "{{ stack_plan.work.stack }}"
  when: not ansible_check_mode

# The page stays while a later run may still have to choose between the two databases.
- name: Database end | Turn the maintenance page off
  ansible.builtin.include_tasks: database_page.yml
  vars:
    __stack_page_state: absent
  when: __stack_is_copying | default(false) or stack_record.outcome.rollback | default(none) is truthy
    or stack_record.outcome.verdict | default('') == 'converged'
