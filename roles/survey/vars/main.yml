---
# Groups by which later plays know what this run has to do. The changes are looked up: they compare all nodes.
__survey_marks: "{{ lookup('ansible.builtin.vars', '__survey_changes') if survey_lock == 'changes'
  else ['needs_lock'] if survey_lock and survey_plan.exists else [] }}"
# The first cluster needs no lock, nor does the key of one whose managers are locked.
__survey_changes: "{{ ['has_work'] if not survey_plan.exists
  else ['has_work', 'needs_lock'] if survey_work.lock | default(false) or __cluster_changes
  else ['has_work'] if swarm_autolock | default(false) | bool
    or survey_work.work | default({}) | reject('in', ['shared_storage', 'virtual_address', 'volume_backup']) | length > 0
  else [] }}"
# With the storage's servers that are no nodes: nothing is known of them.
__survey_storage_work: "{{ (survey_work.work.shared_storage + [shared_storage_servers | default([])] | flatten | select('in', groups['all']) | list)
  | unique | product([['shared_storage_work']]) if survey_work.work.shared_storage is defined else [] }}"
__survey_address_work: "{{ (survey_work.work | default({})).virtual_address | default([]) | product([['virtual_address_work']]) | list
  + (survey_work.work | default({})).volume_backup | default([]) | product([['volume_backup_work']]) | list }}"

# Stacks of which the look at the hosts also says what is released: site.yml judges them before it locks anything.
__survey_releases: "{{ lookup('ansible.builtin.vars', '__inputs_all') | list if survey_lock == 'changes' else [] }}"

# Inputs that only make sense together.
__survey_conditions:
  - where: registry_password
    holds: "{{ registry_mode | default('managed') != 'external' or registry_password | default('', true) | length > 0 }}"
    problem: a registry that exists already (registry_mode=external) has a password that nobody here can make up.
    remedy: Give it, with registry_user, from a vault.
  - where: secret_key
    holds: "{{ secret_key | default('-') | default('', true) | string | trim | length > 0 }}"
    problem: it has no value, and what is named with it could be guessed.
    remedy: Give its value, or take the variable out, so that the file of the credentials folder counts.
  - where: "{{ __stack_prefix }}secrets"
    holds: "{{ __survey_empty_secrets | length == 0 }}"
    problem: "{{ __survey_empty_secrets | join(', ') }} has no value."
    remedy: Give its value, or take the name out, so that the file of the credentials folder counts.
  - where: registry_ca_certificate
    holds: "{{ registry_ca_key | default('', true) | length == 0 or registry_ca_certificate | default('', true) | length > 0 }}"
    problem: the key of a CA (registry_ca_key) needs the certificate that belongs to it.
    remedy: Give registry_ca_certificate too.
  - where: registry_ca_key
    holds: "{{ registry_ca_certificate | default('', true) | length == 0 or registry_ca_key | default('', true) | length > 0 or __survey_pair_given }}"
    problem: the CA of registry_ca_certificate signs nothing without its key.
    remedy: Give registry_ca_key too, or a pair that it has signed (registry_key and registry_certificate).
  - where: registry_certificate
    holds: "{{ (registry_key | default('', true) | length > 0) == (registry_certificate | default('', true) | length > 0) }}"
    problem: registry_key and registry_certificate belong together, and one of them is given alone.
    remedy: Give both or none.
  - where: registry_certificate
    holds: "{{ not __survey_pair_given or __survey_certificate.public_key == (registry_key | community.crypto.openssl_privatekey_info).public_key }}"
    problem: it is not the certificate of registry_key.
    remedy: Give the pair as it was made.
  - where: registry_certificate
    holds: "{{ not (__survey_pair_given and __survey_renews) or __survey_certificate.not_after > '%Y%m%d%H%M%SZ' | strftime(now().timestamp(), utc=true) }}"
    problem: "it has ended{{ ' on ' ~ __survey_certificate_until if __survey_pair_given else '' }}."
    remedy: Give a new one, or give neither it nor registry_key, so that one is made.
  - where: edge_certificates
    holds: "{{ __survey_edge_certificates == '' }}"
    problem: "{{ __survey_edge_certificates }}."
    remedy: Give each certificate with its own key, and one for the host of every route.
  - where: edge_ca_key
    holds: "{{ (edge_ca_key | default('', true) | length > 0) == (edge_ca_certificate | default('', true) | length > 0) }}"
    problem: edge_ca_key and edge_ca_certificate belong together, and one of them is given alone.
    remedy: Give both or none.
  - where: edge_ca_certificate
    holds: "{{ __survey_edge_ca == '' }}"
    problem: "{{ __survey_edge_ca }}."
    remedy: Give the certificate of a CA and its own key, or neither.
  - where: edge_names
    holds: "{{ edge_names | default([], true) is not string and edge_names | default([], true) is not mapping
      and edge_names | default([], true) | reject('match', '([*][.])?[A-Za-z0-9.:_-]+$') | list | length == 0 }}"
    problem: it is no list of names as browsers send them.
    remedy: "Write, for example, edge_names: [grafana.example.com]; bücher.example is xn--bcher-kva.example."
  - where: edge_env
    holds: "{{ __survey_unproven == '' }}"
    problem: "Let's Encrypt gives a certificate for {{ __survey_unproven }} only through the DNS-01 challenge."
    remedy: Set ACME_DNS_PROVIDER or ACME_DNS_HOOK, or give each route the name of a host.
  - where: images_archives
    holds: "{{ images_mode | default('build') != 'load' or images_archives | default([], true) | length > 0 }}"
    problem: images_mode=load needs archives to load from.
    remedy: Name files of the controller, made with `docker save`.
  - where: images_archives
    holds: "{{ __survey_missing_archives | length == 0 }}"
    problem: "{{ __survey_missing_archives | join(', ') }} cannot be found on the controller."
    remedy: Make them with `docker save` or correct the names.
  - where: canary
    holds: "{{ not (canary | default(false) | bool) or probe | default(true) | bool }}"
    problem: with probe=false nobody watches the canary.
    remedy: Leave out one of canary=true and probe=false.
  - where: canary
    holds: "{{ not (canary | default(false) | bool) or __inputs.probe is not none }}"
    problem: "{{ __stack_folder }}/definition.yml names nothing under `probe`, so nobody can watch the canary."
    remedy: "Add {path: /, contains: …} there, or leave canary=true out."
  - where: fail_on_loss
    holds: "{{ not __fail_on_loss or (probe | default(true) | bool and (__inputs.probe is not none or __inputs_all | length > 1)) }}"
    problem: "{{ 'with probe=false nobody counts lost requests' if __inputs.probe is not none
      else __stack_folder ~ '/definition.yml names nothing under `probe`, so nobody counts lost requests' }}."
    remedy: "Leave fail_on_loss=true out, or let the probe run."
  - where: fail_on_loss
    holds: "{{ not (__fail_on_loss and survey_from_record) or __inputs.errors | length == 0 or __stack_port | int > 0 }}"
    problem: the probe's port is unknown while the stack's files have errors.
    remedy: Correct the files, or leave fail_on_loss=true out.
  - where: "{{ __survey_scale_typed | join(', ') }}"
    holds: "{{ release_scaled | default(false) or __survey_scale_typed | reject('in', other_variables | default([])) | list | length == 0 }}"
    problem: only scale.yml takes numbers of replicas by the names of services.
    remedy: "Leave it away. A number for good stands in {{ __stack_prefix }}settings."
  - where: "{{ __stack_folder }}/definition.yml: hooks"
    holds: "{{ __hooks.values() | reject('exists') | list | length == 0 }}"
    problem: "{{ __hooks.values() | reject('exists') | join(', ') }} cannot be found."
    remedy: Put the file there, or correct its name.
  - where: stack
    holds: "{{ __stack != 'registry' }}"
    problem: registry is the cluster's own registry, which a release or a teardown of a stack of that name would remove.
    remedy: Give the stack's folder another name.
  - where: serial
    holds: "{{ not (canary | default(false) | bool and serial | default(1) | int > 1) }}"
    problem: a canary updates one task, watches it, and goes on task by task, not by several.
    remedy: Leave out one of canary=true and serial.
  - where: "{{ __stack_folder }}/definition.yml"
    holds: "{{ __stack_port | int > 0 or __inputs.routes | default({}, true) | length > 0 or __inputs.errors | length > 0
      or not (__inputs.probe is not none or __inputs.smoke) }}"
    problem: "the stack {{ __stack }} has a probe or a smoke test, but neither settings.port nor a route of the edge to ask at."
    remedy: Write the published port to settings.port, give the stack a route and list edge under `stacks`, or leave out probe and smoke.
__survey_scale_typed: "{{ __scalable | select('in', ((hostvars.localhost | default({})).survey_command_line | default({})).typed | default([])) | list }}"
# Services that definition.yml names, by the places there.
__survey_services_named: "{{ {__stack_folder ~ '/definition.yml: before': __inputs.before,
  __stack_folder ~ '/definition.yml: routes': __inputs.routes | default({}, true) | list,
  __stack_folder ~ '/definition.yml: backup': __inputs.backup | map(attribute='service') | map('regex_replace', '^' ~ __stack | regex_escape ~ '_', '')} }}"
__survey_empty_secrets: "{{ __stack_secrets_given | dict2items
  | rejectattr('value') | map(attribute='key') }}"
__survey_pair_given: "{{ registry_key | default('', true) | length > 0 and registry_certificate | default('', true) | length > 0 }}"
__survey_certificate: "{{ registry_certificate | community.crypto.x509_certificate_info }}"
__survey_certificate_until: "{{ __survey_certificate.not_after | regex_replace('^(....)(..)(..).*$', '\\1-\\2-\\3') }}"
# Looked up, because the names of all routes are worth computing only where there is a certificate for them.
__survey_edge_certificates: "{{ lookup('ansible.builtin.vars', '__survey_edge_judged')
  if edge_certificates | default([], true) and __survey_renews else '' }}"
# Whether this run hands certificates on. One that has ended keeps nobody from a rollback or a backup.
__survey_renews: "{{ survey_parts | length > 0 or __stack == 'edge' }}"
__survey_edge_judged: "{{ lookup('monsterstack.swarm.certificates', *__edge_signed, folder=credentials_folder, given=edge_certificates, judge=true) }}"
__survey_edge_ca: "{{ lookup('monsterstack.swarm.certificates', folder=credentials_folder, ca_key=edge_ca_key, ca_certificate=edge_ca_certificate, judge=true)
  if edge_ca_key | default('', true) and edge_ca_certificate | default('', true) else '' }}"
# Names that ACME cannot prove by HTTP.
__survey_unproven: "{{ lookup('ansible.builtin.vars', '__survey_wildcards') if __edge_acme
  and not (__edge_values.ACME_DNS_HOOK | default('', true) or __edge_values.ACME_DNS_PROVIDER | default('', true)) else '' }}"
__survey_wildcards: "{{ __edge_ordered | select('search', '[*]') | join(', ') }}"
# What the inventory has to renew itself.
__survey_credential_remarks: "{{ __survey_remark_on_certificate + __survey_remark_on_rotation }}"
__survey_remark_on_certificate: "{{ ['registry_certificate ends on ' ~ __survey_certificate_until
  ~ ': give a new one, or give neither it nor registry_key, so that one is made.'] if __survey_pair_given and __survey_certificate.not_after
    < '%Y%m%d%H%M%SZ' | strftime(now().timestamp() + registry_certificate_renew_days | default(30) | int * 86400, utc=true) else [] }}"
__survey_remark_on_rotation: "{{ ['rotate_secrets.yml has not come to its end: the earlier value of '
  ~ __outgoing | map(attribute='name') | join(', ') ~ ' is right as well (' ~ __outgoing[0].file
  ~ '). This goes on from there: ansible-playbook playbooks/rotate_secrets.yml'] if __outgoing else [] }}"
__survey_missing_archives: "{{ (images_archives | default([], true) + ([registry_image_archive] if registry_image_archive | default('', true) else []))
  | map('expanduser') | reject('exists') | list }}"
