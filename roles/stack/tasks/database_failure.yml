---
# A bad release returns to the old database only if PostgreSQL's primary shows that nothing has changed the copy.
- name: Database failure | Lock the clients out, unless one has written
  monsterstack.swarm._database_writes:
    call: lock_unless_written
    arguments:
      database: "{{ __stack_database.database }}"
      fingerprint: "{{ __stack_fingerprint }}"
  loop: "{{ (stack_plan.request.config.cluster.postgres or [inventory_hostname]) if __stack_fingerprint else [] }}"
  delegate_to: "{{ item }}"
  register: __stack_writes

- name: Database failure | Decide on the rollback
  monsterstack.swarm._release_finish:
    after: writes
    results:
      is_copying: "{{ __stack_is_copying }}"
      answers: "{{ __stack_writes.results | default([]) | selectattr('writes', 'defined') | map(attribute='writes') }}"
  register: stack_record

- name: Database failure | Turn the maintenance page on for the rollback
  ansible.builtin.include_tasks: database_page.yml
  when: stack_record.rolls_back and not __stack_is_copying

# move_database.yml restores the old files if it finds the old container.
- name: Database failure | Wait until the old database has ended
  ansible.builtin.include_tasks: stop.yml
  vars:
    stack_services: ["{{ __stack_database.service }}"]
  when: not stack_record.rolls_back and __stack_fingerprint is truthy
