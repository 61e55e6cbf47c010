---
# The jobs and the deployment that follow start the writers on the copy. No step changes the old database's data.
- name: Database move | Pause the site, and copy
  block:
    # A worker often takes its whole grace period, and the site responds without it.
    - name: Database move | Stop the writers that no client waits for
      ansible.builtin.include_tasks: stop.yml
      vars:
        stack_services: "{{ __stack_database.background }}"
      when: __stack_database.background | length > 0

    - name: Database move | Turn the maintenance page on
      ansible.builtin.import_tasks: database_page.yml

    - name: Database move | Stop the writers
      ansible.builtin.import_tasks: stop.yml
      vars:
        stack_services: "{{ __stack_database.writers }}"
      when: __stack_database.writers | length > 0

    - name: Database move | Copy and compare the data
      monsterstack.swarm._database_copy:
        call: copy
        arguments:
          service: "{{ stack_plan.work.stack }}_{{ __stack_database.service }}"
          target: "{{ __stack_database.database }}"
      delegate_to: "{{ (__stack_sources.results | selectattr('database', 'defined') | first).item }}"
      register: __stack_copied

    - name: Database move | Stop the old database, and hand over
      monsterstack.swarm._database_move:
        call: hand_over
        arguments:
          service: "{{ stack_plan.work.stack }}_{{ __stack_database.service }}"
          fingerprint: "{{ __stack_copied.fingerprint }}"

    - name: Database move | Mark the copy as complete
      ansible.builtin.set_fact:
        __stack_is_copying: false
        __stack_fingerprint: "{{ __stack_copied.fingerprint }}"
  rescue:
    - name: Database move | Decide the outcome
      monsterstack.swarm._release_finish:
        after: copy
        results:
          failure: "{{ ansible_failed_result }}"
      register: stack_record

    - name: Database move | Roll back, and fail the release
      ansible.builtin.include_tasks: failure.yml
