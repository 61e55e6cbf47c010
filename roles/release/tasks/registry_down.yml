---
# The registry's node is dead. A release that needs no new image from there goes on.
- name: Reject a release that needs the registry
  monsterstack.swarm.say:
    refuse: true
    lines:
      - >-
        The cluster's registry is down, because its node {{ __cluster.registry_down | join(', ') }} is down. This release needs it for
        {{ __release_wanted | join(', ') }}. Nothing was changed.
      - >-
        Start that node. To ship a fix without it, set registry_mode: external, registry_host, registry_path, registry_user and
        registry_password in the inventory, and repeat this command (docs/install.md, Hosted registries). A rollback works without the
        registry, and so does a release with -e pull=false that builds nothing. An edit of a Compose file causes a build unless
        .dockerignore has listed it; make that edit in the stack's compose.server.yml instead.
  vars:
    __release_hosted: "{{ __inputs.images | dict2items | selectattr('value', 'match', __run.registry | regex_escape) | map(attribute='key') }}"
    __release_wanted: "{{ __inputs.unknown | select('in', __inputs.build | list + __release_hosted) }}"
  when: __release_wanted | length > 0 and not release_recorded

# Without it, the services would be deployed without their login, and could not pull later.
- name: Store the login that the registry cannot confirm
  monsterstack.swarm._stored_login:
    call: store
    arguments:
      address: "{{ __run.registry }}"
      username: "{{ registry_user | default('swarm') }}"
      password: "{{ registry_password if registry_password is defined
        else lookup('monsterstack.swarm.credential', 'registry_password', folder=credentials_folder) }}"
  when: not ansible_check_mode
