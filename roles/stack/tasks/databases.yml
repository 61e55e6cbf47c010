---
# The first member that is healthy does the work.
- name: Databases | Create the databases, and set their restore points
  monsterstack.swarm._pgcluster:
    call: execute
    arguments:
      command: provide
      request: {release: "{{ stack_plan.work.prepare.restore_point }}"}
      required: "{{ item == __stack_members | last }}"
  vars:
    __stack_members: "{{ stack_plan.request.config.cluster.postgres or [inventory_hostname] }}"
  loop: "{{ __stack_members }}"
  loop_control:
    break_when: [stack_provided is failed or stack_provided.lines is defined]
  delegate_to: "{{ item }}"
  register: stack_provided

- name: Databases | Prepare the move from the service that a database replaces
  ansible.builtin.include_tasks: database_check.yml
  when: __stack_database is truthy
