---
# PostgreSQL restores itself before it accepts a connection.
- name: Allow the release of PostgreSQL
  monsterstack.swarm._recovery_state:
    changes: {ready: [postgres]}
  delegate_to: "{{ __manager }}"
  run_once: true

- name: Release PostgreSQL
  monsterstack.swarm._recovery:
    step: postgres
  run_once: true

- name: Inspect PostgreSQL's data
  monsterstack.swarm._recovery_data:
    state: found
  register: __found

- name: Reject a PostgreSQL that has started empty
  monsterstack.swarm._recovery:
    step: check_postgres
    results: {record: "{{ __begun.record }}", found: "{{ __all_found }}", without: "{{ without | default('') }}"}
  run_once: true

- name: Record that PostgreSQL is back
  monsterstack.swarm._recovery_state:
    changes: {done: [postgres]}
  delegate_to: "{{ __manager }}"
  run_once: true
