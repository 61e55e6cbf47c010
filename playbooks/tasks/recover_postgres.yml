---
# PostgreSQL restores itself before it accepts a connection, but only onto an empty disk.
- name: Inspect PostgreSQL's data from an earlier attempt
  when: __plan.retries_postgres
  block:
    - name: Inspect PostgreSQL's disks
      monsterstack.swarm._recovery_data:
        state: found
      register: __found

    - name: List PostgreSQL's databases
      ansible.builtin.import_tasks: postgres_status.yml

    - name: Decide whether that attempt has left an empty cluster
      monsterstack.swarm._recovery:
        step: earlier_postgres
        results: {record: "{{ __begun.record }}", found: "{{ __all_found }}", statuses: "{{ __all_statuses }}"}
      register: __earlier
      run_once: true

    - name: Remove the empty PostgreSQL
      monsterstack.swarm._recovery_state:
        reopen: [postgres]
        discard: true
      delegate_to: "{{ __manager }}"
      run_once: true
      when: __earlier.is_empty

    - name: Delete its volumes
      monsterstack.swarm._recovery_data:
        state: discarded
        stacks: [postgres]
        since: "{{ __begun.record.began }}"
      when: __earlier.is_empty

- name: Allow the release of PostgreSQL
  monsterstack.swarm._recovery_state:
    changes: {ready: [postgres]}
  delegate_to: "{{ __manager }}"
  run_once: true

- name: Release PostgreSQL and the edge
  monsterstack.swarm._recovery:
    step: postgres
    results: {plan: "{{ __plan }}"}
  run_once: true

- name: Inspect PostgreSQL's data
  monsterstack.swarm._recovery_data:
    state: found
  register: __found

- name: Reject a PostgreSQL that has started empty
  monsterstack.swarm._recovery:
    step: check_postgres
    results: {record: "{{ __begun.record }}", found: "{{ __all_found }}"}
  run_once: true

- name: Record that PostgreSQL is back
  monsterstack.swarm._recovery_state:
    changes: {done: [postgres]}
  delegate_to: "{{ __manager }}"
  run_once: true
