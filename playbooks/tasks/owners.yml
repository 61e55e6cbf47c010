---
# Before the run's first change, so that an interrupted run leaves nothing without an owner.
- name: Store the records
  monsterstack.swarm._swarm:
    call: record_owners
    arguments:
      wanted: "{{ preflight_owners.wanted }}"
      seen: "{{ preflight_owners.seen }}"
  tags: [always]
