---
# PostgreSQL restores itself before it accepts a connection, but only onto an empty disk.
- name: Inspect PostgreSQL's data from an earlier attempt
  when: __work.retries_postgres
  block:
    - name: Inspect PostgreSQL's disks
      monsterstack.swarm._recovery_data:
        call: find
      register: __found

    - name: List PostgreSQL's databases
      ansible.builtin.import_tasks: postgres_status.yml

    - name: Decide whether that attempt has left an empty cluster
      monsterstack.swarm._controller:
        call: recovery.judge_earlier_postgres
        arguments: {record: "{{ __begun.record }}", found: "{{ __all_found }}", statuses: "{{ __all_statuses }}"}
      register: __earlier
      run_once: true

    - name: Remove the empty PostgreSQL
      monsterstack.swarm._recovery_state:
        call: discard_stack
        arguments: {stack: postgres}
      delegate_to: "{{ __manager }}"
      run_once: true
      when: __earlier.is_empty

    - name: Delete its volumes
      monsterstack.swarm._recovery_data:
        call: discard
        arguments:
          stacks: [postgres]
          since: "{{ __begun.record.began }}"
      when: __earlier.is_empty

- name: Allow the release of PostgreSQL
  monsterstack.swarm._recovery_state:
    call: amend
    arguments:
      changes: {ready: [postgres]}
  delegate_to: "{{ __manager }}"
  run_once: true

- name: Release PostgreSQL and the edge
  monsterstack.swarm._controller:
    call: recovery.release_postgres
    arguments: {plan: "{{ __work }}"}
  run_once: true

- name: Inspect PostgreSQL's data
  monsterstack.swarm._recovery_data:
    call: find
  register: __found

- name: Reject a PostgreSQL that has started empty
  monsterstack.swarm._controller:
    call: recovery.check_postgres
    arguments: {record: "{{ __begun.record }}", found: "{{ __all_found }}"}
  run_once: true

- name: Record that PostgreSQL is back
  monsterstack.swarm._recovery_state:
    call: amend
    arguments:
      changes: {done: [postgres]}
  delegate_to: "{{ __manager }}"
  run_once: true
