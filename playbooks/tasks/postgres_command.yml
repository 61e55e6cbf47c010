---
# The first member that can run the command does the work.
- name: Run the command in a member of PostgreSQL
  monsterstack.swarm._pgcluster:
    call: execute
    arguments:
      command: "{{ __postgres_command }}"
      request: "{{ __postgres_request }}"
      dump: "{{ __postgres_dump | default('') }}"
      required: "{{ item == __members | last }}"
  vars:
    __members: "{{ __cluster.postgres or [inventory_hostname] }}"
  loop: "{{ __members }}"
  loop_control:
    break_when: [__postgres_result is failed or __postgres_result.lines is defined]
  delegate_to: "{{ item }}"
  become: true
  register: __postgres_result
