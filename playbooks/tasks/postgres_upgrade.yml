---
# For upgrade_database.yml.
- name: Ask the members for the version of the data
  monsterstack.swarm._pgcluster:
    command: status
  loop: "{{ __cluster.postgres }}"
  delegate_to: "{{ item }}"
  register: __statuses

- name: Read the members' image
  monsterstack.swarm._host_info:
    releases: [postgres]
  register: __facts

- name: Copy the databases, and switch the members
  monsterstack.swarm._postgres_upgrade:
    versions: "{{ __statuses.results | map(attribute='status.version', default=0) }}"
    image: "{{ __facts.releases.postgres.running.member.image | default('') }}"
