---
# The jobs and the deployment that follow start the writers on the copy. No step changes the old database's data.
- name: Database move | Mark the copy as started
  ansible.builtin.set_fact:
    __stack_is_copying: true

- name: Database move | Start the old database after an interrupted run
  ansible.builtin.include_tasks: start.yml
  vars:
    stack_services: ["{{ __stack_database.service }}"]
  when: stack_plan.request.state.running[__stack_database.service].stopped

- name: Database move | Check both databases
  monsterstack.swarm._database_copy:
    service: "{{ stack_plan.work.stack }}_{{ __stack_database.service }}"
    target: "{{ __stack_database.database }}"
  check_mode: true
  loop: "{{ stack_plan.request.config.nodes.values() | list }}"
  delegate_to: "{{ item }}"
  register: __stack_sources

- name: Database move | Reject an old database that does not run
  monsterstack.swarm.say:
    refuse: true
    lines: "service {{ __stack_database.service }}: its data can move only while it runs exactly one task. Run doctor.yml."
  when: __stack_sources.results | selectattr('database', 'defined') | length != 1

# A rollback would lose what clients write to the copy before the verdict.
- name: Database move | Turn the maintenance page on
  ansible.builtin.include_tasks: database_page.yml
  vars:
    __stack_page_state: present

- name: Database move | Stop the writers
  ansible.builtin.include_tasks: stop.yml
  vars:
    stack_services: "{{ __stack_database.writers }}"
  when: __stack_database.writers | length > 0

- name: Database move | Copy and compare the data
  monsterstack.swarm._database_copy:
    service: "{{ stack_plan.work.stack }}_{{ __stack_database.service }}"
    target: "{{ __stack_database.database }}"
  delegate_to: "{{ (__stack_sources.results | selectattr('database', 'defined') | first).item }}"

- name: Database move | Stop the old database
  ansible.builtin.include_tasks: stop.yml
  vars:
    stack_services: ["{{ __stack_database.service }}"]

- name: Database move | Mark the copy as complete
  ansible.builtin.set_fact:
    __stack_is_copying: false
