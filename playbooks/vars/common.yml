---
# What every play can read. Python computes the values; the lookup `_context` only fetches them.

# The inventory and the extra variables (RunContext in module_utils/model/run.py), and what the hosts' facts add
# (ClusterContext in module_utils/preflight/context.py). Preflight replaces both with their values.
__run: "{{ lookup('monsterstack.swarm._context', 'run') }}"
__cluster: "{{ lookup('monsterstack.swarm._context', 'cluster') }}"
__force: "{{ __run.force }}"
__lock_wait: "{{ __run.lock_wait }}"
# Without the nodes that do not respond or are in no swarm.
__present: "{{ __cluster.present }}"
# These also work in `hosts`, where no host's variables are known.
__managers: "{{ groups['managers'] | default([]) }}"
__workers: "{{ groups['workers'] | default([]) }}"
__nodes: "{{ __managers + __workers }}"

# The stack that the run is about, and whether it is a further instance of another one.
__stack: "{{ lookup('monsterstack.swarm._stack_name', 'monsterstack') }}"
__instance: "{{ __stack != lookup('monsterstack.swarm._stack_file', __stack, folder=true) | basename }}"
# The resolved configuration of the run's stacks (plugin_utils/release/stack_inputs.py). It is resolved again under the stack's lock.
__inputs_all: "{{ preflight_inputs.stacks if preflight_inputs is defined else lookup('monsterstack.swarm._context', 'stacks') }}"
__inputs: "{{ __inputs_all[__stack] }}"
# What the cluster remembers of the stack: as its lock has read it, else as the preflight of site.yml saw it.
__stack_running: "{{ guard_running if guard_running is defined and guard_running is not skipped
  else preflight_host.releases[__stack] | default({}) }}"
# What its template reads as `cluster`.
__stack_cluster: "{{ lookup('monsterstack.swarm._context', 'for_template') }}"
# A plain stack file with the secrets and configs beside it, and any stack file before it has digests.
__plain_stack: "{{ lookup('monsterstack.swarm._context', 'plain') }}"
__compose_draft: "{{ lookup('monsterstack.swarm._context', 'draft') }}"
# How clients reach the stack (Endpoint in module_utils/preflight/context.py). It is not stored: a drain moves ports in
# mode host, and the run may still create the edge's CA.
__endpoint: "{{ lookup('monsterstack.swarm._context', 'endpoint') }}"
__probe: "{{ __endpoint.probe }}"

# What the status reads on a node. `monsterstack status` caches these values, and needs no playbook then.
__status_ca: "{{ lookup('monsterstack.swarm._edge_trust') }}"
__has_backups: "{{ volume_backup_repository | default('', true) | length > 0 }}"
__runs_postgres: "{{ node_labels.postgres | default('') | string | lower == 'true' }}"
__has_updates: "{{ docker_engine_security_updates | default('unmanaged') != 'unmanaged' }}"

# Secret values are never stored. Reading one may create it, so only a task that needs it does.
credentials_folder: "{{ __run.folders.credentials }}"
secret: "{{ lookup('monsterstack.swarm._context', 'own_secrets') }}"
# The earlier values while rotate_secrets.yml replaces them, also after it was interrupted.
outgoing_secret: "{{ query('monsterstack.swarm.credential', *__inputs.renewable, folder=credentials_folder, outgoing=true)
  | items2dict(key_name='name') }}"
# The values that a release stores.
__stack_secrets: "{{ lookup('monsterstack.swarm._context', 'secrets') }}"
__secret_key: "{{ secret_key if secret_key is defined
  else lookup('monsterstack.swarm.credential', 'secret_key', folder=credentials_folder, length=64, chars=['hexdigits']) }}"
# Logins at other registries; the last one with that at an external registry.
registry_logins: "{{ registries | default([], true) }}"
__registries: "{{ registry_logins | monsterstack.swarm._registry_logins(own=__run.registry) }}"
__registries_tried: "{{ lookup('monsterstack.swarm._context', 'logins') }}"
__every_login: "{{ __registries_tried + ([{'address': __run.registry, 'username': registry_user | default('swarm'),
  'password': registry_password if registry_password is defined
  else lookup('monsterstack.swarm.credential', 'registry_password', folder=credentials_folder)}] if __run.managed_registry else []) }}"
# A rehearsal must not take production's virtual IP.
__virtual_addresses: "{{ virtual_address if virtual_address | default([]) and true not in __managers | map('extract', hostvars)
  | map(attribute='preflight_host.recovery.is_rehearsal', default=false) else [] }}"
# Whom backups are encrypted to, and what opens them. The key is that of archives of earlier versions.
__backup_keys:
  recipients: "{{ backup_recipients | default([], true) }}"
  identity: "{{ backup_identity | default('', true) }}"
  identity_file: "{{ __run.backup_identity_file }}"
  key: "{{ backup_key | default('', true) }}"
  key_file: "{{ __run.backup_key_file }}"
