---
# For upgrade_database.yml.
- name: Ask the members for the version of the data
  monsterstack.swarm._pgcluster:
    command: status
  loop: "{{ __cluster.postgres }}"
  delegate_to: "{{ item }}"
  register: __statuses

- name: Copy the databases, and switch the members
  monsterstack.swarm._postgres_upgrade:
    versions: "{{ __statuses.results | map(attribute='status.version', default=0) }}"
    image: "{{ preflight_host.stacks.postgres.services.member.image | default('') }}"
