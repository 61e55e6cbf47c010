---
# Where the inventory's words become the roles' inputs: the only place that knows both.
# The working directory: paths that are typed or stand in the inventory begin here if they are relative.
# Ansible itself has a rule for each plugin, and modules on this computer begin in the playbook's folder.
__here: "{{ '.' | realpath }}"

# Passwords, keys and the private CA, made on the controller: beside the inventory's folder, since
# Ansible would read whatever lies in it. An inventory may name another place.
# A lookup, because a variable would be computed even where the folder is known: a third of all templates of a run.
credentials_folder: "{{ survey_credentials_plan.folder if (survey_credentials_plan | default({})).folder is defined
  else lookup('ansible.builtin.vars', '__credentials_folder') }}"
__credentials_folder: "{{ [__here, credentials_dir | default(__inventory_dir | dirname ~ '/credentials/' ~ __inventory_name) | expanduser] | path_join }}"
# Where a version before this one kept them, if that is another place.
__credentials_earlier: "{{ '' if credentials_dir is defined else __inventory_dir | dirname ~ '/credentials/' ~ __inventory_dir | basename }}"
# What an inventory is called: a file (prod.ini) by its own name, since its folder may hold others; a
# folder, or the one file hosts in it, by the folder's.
__inventory_name: "{{ __inventory_file if __inventory_source is file and __inventory_file not in ['hosts', 'inventory']
  else __inventory_dir | basename }}"
# This computer itself is in no inventory.
__inventory_dir: "{{ inventory_dir | default(hostvars[__managers[0]].inventory_dir) }}"
__inventory_file: "{{ (__inventory_source | basename | splitext)[0] }}"
__inventory_source: "{{ ansible_inventory_sources | default([], true) | first | default('') }}"

# What the inventory gives of the credentials, by the names of the variables.
__credentials_given: "{{ __credentials_named | zip(query('ansible.builtin.vars', *__credentials_named)) | selectattr(1) | map('first') | list
  + __stack_secrets_given | map('regex_replace', '^', __stack_prefix ~ 'secrets.') | list }}"
__credentials_named: "{{ query('ansible.builtin.varnames',
  '^(secret_key|registry_password|registry_(ca_)?(key|certificate)|edge_ca_(key|certificate)|edge_certificates)$') }}"

__managers: "{{ groups['managers'] | default([]) }}"
__workers: "{{ groups['workers'] | default([]) }}"
__nodes: "{{ __managers + __workers }}"
# Without those that do not answer or are in no swarm: the survey has said which.
__present: "{{ __nodes | reject('in', (survey_plan | default({})).silent | default([]) + (survey_plan | default({})).outside | default([])) | list }}"
# Their inventory names by the names that Swarm knows.
__nodes_by_hostname: "{{ dict(__present | map('extract', hostvars, ['survey_host', 'hostname']) | map('default', '') | zip(__present)) }}"
# Whether the survey has to start an engine or to unlock a manager. Looked up, because few playbooks do.
__asleep: "{{ (survey_start | default(false) or survey_unlock | default(false)) and lookup('ansible.builtin.vars', '__sleeping') }}"
__sleeping: "{{ (survey_start | default(false) and __seen | map(attribute='survey_host.engine') | selectattr('installed') | rejectattr('running') | length > 0)
  or (survey_unlock | default(false) and __seen | selectattr('survey_host.swarm.state', 'equalto', 'locked') | length > 0) }}"
# The variables of those that answered the survey.
__seen: "{{ __nodes | map('extract', hostvars) | selectattr('survey_host.engine', 'defined') }}"
# `-e node=w1` or `-e node=w1,w2`.
__named_nodes: "{{ node | default('') | string | split(',') | map('trim') | reject('equalto', '') }}"

# Logins at the registries of others.
registry_logins: "{{ registries | default([], true) }}"
__registries: "{{ registry_logins | monsterstack.swarm.registry_logins(own=__registry_own) }}"
__registry_own: "{{ registry_host | default('registry.swarm.internal')
  | monsterstack.swarm._registry_address(registry_port | default(none), registry_path | default('')) }}"
# With the login at a registry that is used instead of one in the cluster: what doctor.yml tries.
__registries_tried: "{{ __registries.logins + ([{'address': __registry_own,
  'username': registry_user, 'password': registry_password}] if registry_mode | default('managed') == 'external'
  and registry_user is defined and registry_password is defined else []) }}"

# UDP port and MTU of the overlay networks, and published ports that are for the nodes alone.
__data_port: "{{ hostvars | monsterstack.swarm.swarm_data_port(__nodes) }}"
__mtu: "{{ hostvars | monsterstack.swarm._swarm_mtu(__nodes) }}"
__node_ports: "{{ [registry_port | default(5443) | int] if registry_mode | default('managed') == 'managed' else [] }}"
# TCP ports of the shared storage, which its servers open to the nodes.
__storage_ports: "{{ {'nfs': [2049], 'glusterfs': [24007, 49152, 49153, 49154]}[shared_storage_type | default('')] | default([])
  if inventory_hostname in [shared_storage_servers | default([])] | flatten else [] }}"

# Whether this run builds images, which any manager must be able to do.
__builds: "{{ inventory_hostname in __managers and images_mode | default('build') == 'build' and build | default(true) | bool
  and __inputs_all.values() | selectattr('build') | length > 0 }}"

# The stack: a folder with a stack file as Docker knows it, or with a template of one.
# As short as it can be: Ansible compiles this more than a hundred times in a quiet run.
__stack: "{{ lookup('monsterstack.swarm.stack_name', __stack_default) }}"
__stack_default: monsterstack
# What the inventory's variables for it begin with.
__stack_prefix: "{{ __stack | replace('-', '_') }}_"
__stack_secrets_given: "{{ [lookup('ansible.builtin.vars', __stack_prefix ~ 'secrets', default={})] | select('mapping') | first | default({}) }}"
# What the stack says of itself beside that. A play does not read this file as one of variables: Ansible would look for it
# with each task and host, which took a tenth of a quiet run.
__stack_file: "{{ lookup('monsterstack.swarm.stack_file', __stack_default) }}"
__stack_folder: "{{ lookup('monsterstack.swarm.stack_file', __stack_default, folder=true) }}"
__stacks_dir: "{{ __stack_folder | dirname }}"
# All the stacks that an inventory may speak of, whichever of them this run is about.
__stack_folders: "{{ [playbook_dir ~ '/../stacks', __stacks_dir] | unique }}"
__stack_template: "{{ __stack_folder }}/compose.yml.j2"

# What this run means by the stack: its file, the inventory's NAME_settings and the like, what was typed and
# what runs, in one plain answer of `stack_inputs`. The survey registers it, and whoever takes the stack's lock
# asks again (roles/survey/tasks/inputs.yml). Plays before the survey get it from the lookup, which works each time.
# One template, because Ansible compiles it about fifty times in a quiet run.
__inputs: "{{ survey_inputs.stacks[lookup('monsterstack.swarm.stack_name', __stack_default)] if survey_inputs is defined
  else lookup('ansible.builtin.vars', '__inputs_now')[lookup('ansible.builtin.vars', '__stack')] }}"
__inputs_all: "{{ survey_inputs.stacks if survey_inputs is defined else lookup('ansible.builtin.vars', '__inputs_now') }}"
__inputs_now: "{{ lookup('monsterstack.swarm.stack_inputs', *__inputs_stacks, asked=__inputs_asked, running=__inputs_running) }}"
__inputs_stacks: "{{ query('monsterstack.swarm.stack_file', __stack_default, all=true) if __several_stacks
  else [{'name': __stack, 'file': __stack_file, 'folder': __stack_folder}] }}"
# Whether the run is about all stacks of the inventory's list.
__several_stacks: "{{ survey_stacks | default(false) and stack is not defined and stacks | default([], true) | length > 1 }}"
__inputs_asked:
  tag: "{{ tag | default(none) }}"
  services: "{{ __services }}"
  scaled: "{{ release_scaled | default(false) | bool }}"
  load: "{{ images_mode | default('build') == 'load' }}"
  pull: "{{ pull | default(release_pull | default(false)) | bool }}"
  recorded: "{{ release_recorded | default(false) | bool }}"
  release: "{{ release | default(none) }}"
__inputs_running: "{{ {__stack: __stack_running} }}"
# What the cluster remembers of the stack: as its lock has read it, else as the survey of site.yml saw it.
__stack_running: "{{ guard_running if guard_running is defined and guard_running is not skipped
  else ((survey_host | default({})).releases | default({})).get(__stack, {}) }}"
# What `scale.yml -e frontend=6` may ask for; other playbooks refuse it. No variable of the inventory.
__scalable: "{{ __inputs.scalable }}"
# Values that `rotate_secrets.yml` is replacing: they hold beside the new ones until it is done. An
# interrupted run leaves them here, so that every playbook goes on in the middle of it.
outgoing_secret: "{{ __outgoing | items2dict(key_name='name') }}"
__outgoing: "{{ query('monsterstack.swarm.credential', *__renewable, folder=credentials_folder, outgoing=true) }}"
__renewable: "{{ __inputs.renewable }}"
# Whether it is a further instance of another stack.
__instance: "{{ __stack != __stack_folder | basename }}"
secret: "{{ lookup('monsterstack.swarm.stack_definition', 'secrets', file=__stack_file) | combine(__stack_secrets_given) }}"
__stack_derived: "{{ lookup('monsterstack.swarm.stack_definition', 'derived_secrets', file=__stack_file) }}"
# Without those that stay in Swarm as they are: their values are not here.
__stack_secrets: "{{ __plain_stack.secrets | default({}) | combine(secret, __stack_derived) | dict2items
  | rejectattr('key', 'in', __stack_kept) | items2dict }}"
__stack_kept: "{{ (survey_credentials_plan | default({})).kept | default({}) | combine(__inputs.recorded_secrets | default({})) }}"
__secret_key: "{{ secret_key if secret_key is defined
  else lookup('monsterstack.swarm.credential', 'secret_key', folder=credentials_folder, length=64, chars=['hexdigits']) }}"
# What is compared with the names that services use, by credentials_plan, which knows the defaults of the role registry.
__credential_names: "{{ {__stack: secret | monsterstack.swarm.secret_names(__stack, __secret_key)}
  | combine({'registry': __registry_here | monsterstack.swarm.secret_names('registry', __secret_key)} if __registry_here else {}) }}"
__registry_here: "{{ ({'key': __registry_key_here ~ '\n'} if __registry_key_here else {})
  | combine({'htpasswd': registry_user | monsterstack.swarm.htpasswd(__registry_password_here,
  seed=__secret_key ~ registry_host)} if __registry_password_here else {}) }}"
__registry_password_here: "{{ (registry_password | default(lookup('ansible.builtin.file', credentials_folder ~ '/registry_password')
  if (credentials_folder ~ '/registry_password') is file else '')) | trim }}"
__registry_key_here: "{{ (registry_key | default(lookup('ansible.builtin.file', credentials_folder ~ '/registry.key')
  if (credentials_folder ~ '/registry.key') is file else '')) | trim }}"

# A plain stack file with its variables filled in, and the secrets and configs that lie beside it; empty for a
# stack with a template, and for a rollback while the files have errors.
__plain_stack: "{{ {} if __inputs.recorded_secrets is defined else lookup('monsterstack.swarm.plain_stack', __stack_folder, name=__stack, file=__stack_file,
  tag=__inputs.tag_from.value | default(none)) }}"

# The compose file as it will be, but for digests and names of secrets: for checks before anything
# is touched.
__compose_draft: "{{ __plain_stack.document | monsterstack.swarm.complete_stack(images=__inputs.images, settings=__inputs.settings,
  routes=__stack_cluster.routes, encryption=__stack_cluster.encryption)
  if __plain_stack else lookup('ansible.builtin.template', __stack_template, template_vars={'stack_name': __stack,
  'settings': __inputs.settings, 'cluster': __stack_cluster, 'secret_names': dict(__secrets_named | zip(__secrets_named)),
  'release': {'tag': __inputs.tag}, 'image': __inputs.images}) | monsterstack.swarm.compose_document }}"
# The names alone: whoever evaluates a value may make it.
__secrets_named: "{{ __inputs.secrets + __inputs.derived_secrets }}"

# The stack's own tasks before and after a release, with their whole paths.
__hooks: "{{ dict(__inputs.hooks.keys() | zip(__inputs.hooks.values() | map('regex_replace', '^(?!/)', __stack_folder ~ '/'))) }}"

__stack_cluster:
  encryption: "{{ swarm_encryption | default(hostvars[__managers[0]].swarm_encryption if __managers else true) | default(true) | bool }}"
  workers: "{{ __workers | length > 0 }}"
  zones: "{{ hostvars | monsterstack.swarm.node_specs(__nodes, {}) | map(attribute='labels')
    | selectattr('zone', 'defined') | length == __nodes | length }}"
  # Labels of the stack's routes by service; none without the stack edge, which leads visitors there.
  routes: "{{ __inputs.routes }}"
  shared_networks: "{{ __inputs.shared_networks }}"

# The nodes that take visitors, by the addresses that they have for each other: the managers, or the group `edge`.
__edge_addresses: "{{ hostvars | monsterstack.swarm.node_addresses(groups['edge'] | default(__managers), known_to='nodes') }}"

# Where visitors are led to the stack by HTTPS, for those who ask as one does: nowhere before the edge runs.
# A lookup, because a variable would be computed even where there is no edge.
__edge: "{{ lookup('ansible.builtin.vars', '__edge_way') if __edge_open and __edge_runs else none }}"
# With ACME a release is no judge of certificates: the first one comes when the name leads here. Nor is it on
# a controller that does not have the edge's CA.
__edge_way: {addresses: "{{ __edge_asked }}", host: "{{ __inputs.open_host }}", ca: "{{ __edge_ca }}", verify: "{{ __edge_ca | length > 0 }}"}
__edge_open: "{{ __inputs.routes | default({}, true) | length > 0 and __inputs.open_host != ''
  and __maintenance_page not in __edge_services.get('', {}).services | default({}) }}"
__edge_runs: "{{ groups['swarm_primary'] is not defined or 'edge' in __edge_services }}"
__edge_services: "{{ (hostvars[groups['swarm_primary'] | default(['localhost']) | first].survey_host | default({})).stacks | default({}) }}"
# The service whose labels lead the stack's visitors to the edge's own page instead.
__maintenance_page: "{{ __stack }}-maintenance"
__edge_asked: "{{ [virtual_address] | flatten | map('regex_replace', '/.*', '') if virtual_address | default('', true)
  else (hostvars | monsterstack.swarm.node_addresses(__edge_addresses | list | select('in', __present), known_to=__asked_by)).values() | list }}"
__edge_ca: "{{ '' if __edge_acme else lookup('monsterstack.swarm.certificates', authority=true,
  folder=credentials_folder, given=edge_certificates | default([]), ca_key=edge_ca_key | default(''),
  ca_certificate=edge_ca_certificate | default('')) }}"
__edge_acme: "{{ __edge_values.ACME_EMAIL | default('', true) | length > 0 }}"
# What the inventory says of the edge: in the list of stacks, and over it by itself.
__edge_values: "{{ (stacks | default([], true) | select('mapping') | selectattr('name', 'defined') | selectattr('name', 'equalto', 'edge')
  | map(attribute='env', default={}) | first | default({})) | combine(edge_env if edge_env is defined and edge_env is mapping else {}) }}"
# The names that visitors type: those of all routes, and what the inventory adds.
__edge_names: "{{ (lookup('monsterstack.swarm.stack_inputs', *query('monsterstack.swarm.stack_file', __stack, all=true)).values()
  | map(attribute='hosts') | flatten + [edge_names | default([], true)] | flatten) | unique }}"
# Those that ACME is to bring: the others have certificates of the inventory, or its CA cannot issue them.
__edge_ordered: "{{ __edge_lacking | monsterstack.swarm._acme_names(private_ca=__edge_values.ACME_ROOT | default('', true) | length > 0)
  if __edge_acme else __edge_lacking }}"
__edge_lacking: "{{ lookup('monsterstack.swarm.certificates', *__edge_names, folder=credentials_folder, given=edge_certificates, lacking=true).split()
  if edge_certificates | default([], true) else lookup('ansible.builtin.vars', '__edge_names') }}"
# Those that other certificates than ACME's have to be for. With ACME the private CA signs what is not ordered,
# and edge.invalid stands for clients that name no host.
__edge_signed: "{{ ['edge.invalid'] + ([] if edge_certificates | default([], true) else __edge_names | reject('in', __edge_ordered) | list)
  if __edge_acme else lookup('ansible.builtin.vars', '__edge_names') }}"
# The secrets of a running edge: browsers know its CA, so no other one is made, unless that is meant.
__edge_running: "{{ [] if new_credentials | default(false) | bool else (hostvars[groups['swarm_primary'] | default(['localhost']) | first].survey_host
  | default({})).secrets | default([]) | select('match', 'edge_certificates_') | list }}"

# `-e services=frontend`: what alone gets the tag.
__services: "{{ (services | default('')) | split(',') | map('trim') | reject('equalto', '') }}"

# Labels of which exactly one node has each: {label: [nodes to choose from]}.
__pins: "{{ {registry_node_label | default('monsterstack.registry'): __managers}
  | combine(*(__inputs_all.values() | map(attribute='pins'))) }}"

# Images that no release names any more, as each release of this run has written them down.
__retired_images: "{{ groups['several_stacks'] | default(groups['swarm_primary'] | default([])) | map('extract', hostvars, 'stack_record')
  | select('defined') | map(attribute='retired') | flatten }}"

# Compose files that others than root can read, by host.
__exposed_files: "{{ dict(__present | zip(__present | map('extract', hostvars, ['survey_host', 'exposed'])
  | map('default', []))) | dict2items | selectattr('value') | list }}"

# Where a visitor finds the stack on every node; 0 for one without a page.
__stack_port: "{{ __inputs.port }}"

# Seconds to wait for others who work on the stack or the cluster.
__lock_wait: "{{ lock_wait | default(0) | int }}"
# Whether site.yml changes the cluster itself, or somebody else does now: then it needs the lock. A
# run with nothing to do takes none.
__cluster_changes: "{{ (survey_plan.join_managers + survey_plan.join_workers + survey_plan.promote + survey_plan.demote
  + survey_plan.replace + survey_plan.zeros | default([])) | length > 0
  or survey_plan.autolock != swarm_autolock | default(false) | bool
  or swarm_heartbeat_period | default(0) | string not in ['0', survey_plan.heartbeat | default(0) | string]
  or not hostvars | monsterstack.swarm.node_specs(__present, __pins, survey_plan.replace)
    | monsterstack.swarm.nodes_as_wanted(hostvars[survey_plan.primary].survey_host.swarm.nodes, swarm_purge_labels | default(false) | bool,
      survey_plan.data_labels | default([]))
  or 'monsterstack.swarm.lock' in hostvars[survey_plan.primary].survey_host.locks }}"

# What is refused for good reasons can be forced: refusals become warnings.
__force: "{{ force | default(false) | bool }}"

# Who asks as a visitor does, in smoke tests and probes: this computer, or a manager for one that
# reaches the nodes through a bastion alone. A manager asks by the addresses that nodes have for each
# other. Who has no word of their own about it, this computer or a worker, goes by the managers'.
__asked_from: "{{ 'host' if probe_from | default(__managers | map('extract', hostvars, 'probe_from') | select('defined') | first
  | default('controller')) == 'manager' else 'controller' }}"
__asked_by: "{{ 'nodes' if __asked_from == 'host' else 'controller' }}"

# What a visitor must get from every node.
__stack_smoke:
  asked_from: "{{ __asked_from }}"
  addresses: "{{ (hostvars | monsterstack.swarm.node_addresses(__present, known_to=__asked_by)).values() | list }}"
  inside: "{{ (hostvars | monsterstack.swarm.node_addresses(__present, known_to='nodes')).values() | list }}"
  port: "{{ __stack_port }}"
  checks: "{{ __inputs.smoke }}"
  edge: "{{ lookup('ansible.builtin.vars', '__edge_way') if __edge_open and (__edge_runs or 'several_stacks' in groups) else none }}"

# The stack's published ports, as a manager saw them. One in mode host has the nodes that ran a task.
__stack_ports: "{{ (__managers | map('extract', hostvars) | selectattr('survey_host.ports', 'defined') | map(attribute='survey_host.ports')
  | first | default({})).get(__stack, {}) }}"

# The probe of a rollout, as far as it is the same in each of its tasks.
__probe: "{{ __probe_everywhere | monsterstack.swarm._on_serving_nodes(__present, __nodes_by_hostname, __stack_ports) }}"
__probe_everywhere:
  asked_from: "{{ __asked_from }}"
  # Each run has a folder of its own there, unless somebody names one.
  runs: "{{ probe_dir is not defined }}"
  folder: "{{ [__here, probe_dir | default('artifacts/probe/' ~ __stack) | expanduser] | path_join }}"
  addresses: "{{ (hostvars | monsterstack.swarm.node_addresses(__present, known_to=__asked_by)).values() | list }}"
  inside: "{{ (hostvars | monsterstack.swarm.node_addresses(__present, known_to='nodes')).values() | list }}"
  port: "{{ __stack_port }}"
  check: "{{ __inputs.probe | default({}, true) }}"
  edge: "{{ __edge }}"
  rate: "{{ probe_rate | default(20) | float }}"
  title: "{{ __stack }}"
__probe_possible: "{{ __inputs.probe is not none and not ansible_check_mode and not __stack_stopped
  and (__stack_port | int > 0 and __probe_everywhere.addresses or (__edge or {}).addresses | default([])) | length > 0 }}"
# Whether stop.yml has stopped the stack, so that nobody has a page to miss. The survey saw it.
__stack_stopped: "{{ groups['swarm_primary'] is defined and ((hostvars[groups['swarm_primary'][0]].survey_host.stacks | default({}))[__stack]
  | default({'services': {}})).services.values() | selectattr('stopped', 'defined') | selectattr('stopped') | length > 0 }}"
# Of what moves tasks; a release has a word of its own about it.
__probe_wanted: "{{ probe | default(true) | bool and __probe_possible }}"
__canary: "{{ {'seconds': canary_seconds | default(30) | float, 'probe': __probe} if canary | default(false) | bool else {} }}"
__fail_on_loss: "{{ fail_on_loss | default(false) | bool }}"

__lint_report: "{{ [__here, report | default('artifacts/lint.json') | expanduser] | path_join }}"

# Where backups go on the controller, and how many of them stay (0: all).
__backup_folder: "{{ [__here, backup_dir | default(__inventory_dir | dirname ~ '/backups/' ~ __inventory_name) | expanduser] | path_join }}"
__backup_keep: "{{ backup_keep | default(7) | int }}"
# Whom they are encrypted to, and what opens them. An identity that the inventory gives is neither read
# from a file nor made; the key is that of archives of earlier versions.
__backup_keys:
  recipients: "{{ backup_recipients | default([], true) }}"
  identity: "{{ backup_identity | default('', true) }}"
  identity_file: "{{ __backup_identity_file }}"
  key: "{{ backup_key | default('', true) }}"
  key_file: "{{ __backup_key_file }}"
__backup_identity_file: "{{ [__here, backup_identity_file | default(credentials_folder ~ '/backup_identity') | expanduser] | path_join }}"
__backup_key_file: "{{ [__here, backup_key_file | default(credentials_folder ~ '/backup_key') | expanduser] | path_join }}"
