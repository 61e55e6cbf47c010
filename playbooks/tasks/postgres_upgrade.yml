---
# For upgrade_database.yml.
- name: Ask the members for the version of the data
  monsterstack.swarm._pgcluster:
    call: execute
    arguments:
      command: status
  loop: "{{ __cluster.postgres }}"
  delegate_to: "{{ item }}"
  register: __statuses

- name: Copy the databases, and switch the members
  monsterstack.swarm._controller:
    call: further_releases.upgrade_postgres
    arguments:
      versions: "{{ __statuses.results | map(attribute='status.version', default=0) }}"
      image: "{{ preflight_host.stacks.postgres.services.member.image | default('') }}"
