---
- name: Read the state of PostgreSQL
  monsterstack.swarm._pgcluster:
    call: execute
    arguments:
      command: status
  vars:
    __skip_unreachable: true
  register: __postgres_status
  when: __runs_postgres
