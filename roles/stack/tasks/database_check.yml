---
# The site still runs. Until the handover, a failure leaves the old database in charge.
- name: Database check | Note how far an earlier run has come
  ansible.builtin.set_fact:
    __stack_is_copying: "{{ not __stack_database.is_switched }}"
    __stack_fingerprint: "{{ __stack_database.fingerprint }}"

- name: Database check | Before a copy
  when: __stack_is_copying
  block:
    - name: Database check | Start the old database after an interrupted run
      ansible.builtin.include_tasks: start.yml
      vars:
        stack_services: ["{{ __stack_database.service }}"]
      when: stack_plan.request.state.running[__stack_database.service].stopped

    - name: Database check | Check both databases
      monsterstack.swarm._database_copy:
        call: copy
        arguments:
          service: "{{ stack_plan.work.stack }}_{{ __stack_database.service }}"
          target: "{{ __stack_database.database }}"
      check_mode: true
      loop: "{{ stack_plan.request.config.nodes.values() | list }}"
      delegate_to: "{{ item }}"
      register: __stack_sources

    - name: Database check | Reject an old database that does not run
      monsterstack.swarm.say:
        refuse: true
        lines: "service {{ __stack_database.service }}: its data can move only while it runs exactly one task. Run doctor.yml."
      when: __stack_sources.results | selectattr('database', 'defined') | length != 1
