---
# docker-stack.yml says what runs, and .env lists the values that an inventory can set with postgres_env.
stack_definition:
  # A tag is built only once, and the registry may still have an earlier major version from a rehearsal.
  tag: "{{ '1.0' if stack_env.POSTGRES_VERSION | string == '17' else '1.0-pg' ~ stack_env.POSTGRES_VERSION }}"
  settings: {port: 0}
  strict_env: true
  files: "{{ ['docker-stack.yml'] + (['repository-path.yml'] if stack_env.REPOSITORY.startswith('/') else [])
    + (['restore-from.yml'] if stack_env.RESTORE_FROM else [])
    + (['restore-from-path.yml'] if stack_env.RESTORE_FROM.startswith('/') else [])
    + (['packages.yml'] if stack_env.PACKAGES else [])
    + (['version.yml'] if stack_env.POSTGRES_VERSION | string != '17' else [])
    + (['upgrade.yml'] if postgres_is_upgrade | default(false) else [])
    + (['monitored.yml'] if 'monitoring' in stacks | default([]) + stacks | default([]) | map(attribute='name', default='') else []) }}"
  before: "{{ ['check'] + (['upgrade'] if postgres_is_upgrade | default(false) else []) }}"
  # Only the members and the applications' proxies are in it.
  shared_networks: [postgres]
  secrets:
    # It encrypts the backups. The internal passwords and etcd's certificates are derived from it.
    cluster_key: "{{ lookup('monsterstack.swarm.credential', 'cluster_key', folder=credentials_folder, length=48) }}"
  derived_secrets:
    settings: "{{ {'parameters': postgres_parameters | default({}, true), 'login': postgres_repository_login | default({}, true)
      or (postgres_default_repository.login
      if postgres_default_repository.env.REPOSITORY | default(none) in [stack_env.REPOSITORY, stack_env.RESTORE_FROM] else {})} | to_json }}"
