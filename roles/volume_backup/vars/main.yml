---
__volume_backup_program: /usr/local/sbin/swarm-backup
__volume_backup_folder: /etc/swarm-backup
# Written last, with a hash of all inputs: an interrupted run is repeated.
__volume_backup_done: /etc/swarm-backup/installed
__volume_backup_place: "{{ (volume_backup_nodes + [inventory_hostname]).index(inventory_hostname) }}"

__volume_backup_config:
  repository: "{{ volume_backup_repository }}"
  password: "{{ volume_backup_password | string }}"
  environment: "{{ volume_backup_environment }}"
  ssh_key: "{{ volume_backup_ssh_key }}"
  known_hosts: "{{ volume_backup_known_hosts }}"
  keep: "{{ volume_backup_keep }}"
  exclude: "{{ [volume_backup_exclude] | flatten }}"
  max_age: "{{ (volume_backup_max_age_hours | float * 3600) | int }}"
  connect_timeout: "{{ volume_backup_connect_timeout | int }}"
  hook_timeout: "{{ volume_backup_hook_timeout | int }}"
  # Seconds: before this node takes a shared volume that no other has taken, and by which the nodes' runs may differ.
  delay: "{{ 20 + 10 * __volume_backup_place | int }}"
  skew: 15
  schedules:
    volume_backup_schedule: "{{ volume_backup_schedule }}"
    volume_backup_drill_schedule: "{{ volume_backup_drill_schedule }}"
    volume_backup_prune_schedule: "{{ volume_backup_prune_schedule }}"
__volume_backup_timers:
  backup: "{{ volume_backup_schedule }}"
  drill: "{{ volume_backup_drill_schedule }}"
  prune: "{{ volume_backup_prune_schedule if __volume_backup_place | int == 0 else '' }}"
__volume_backup_units:
  - swarm-backup@.service
  - swarm-backup-boot.service
__volume_backup_digest: "{{ [__volume_backup_config, __volume_backup_timers, volume_backup_timeout,
  query('ansible.builtin.file', *query('ansible.builtin.fileglob', role_path ~ '/templates/*', role_path ~ '/files/*.py') | sort)]
  | to_json(sort_keys=true) | hash('sha256') }}"
__volume_backup_there: "{{ volume_backup_host_info.files }}"
__volume_backup_outdated: "{{ __volume_backup_there[__volume_backup_done] | default('') != __volume_backup_digest | hash('sha256')
  or __volume_backup_there[__volume_backup_folder ~ '/config.json'] | default('') != __volume_backup_config | to_json(sort_keys=true) | hash('sha256') }}"
# A file for each stack, because a run may be about one stack alone. A missing file means no commands.
__volume_backup_changed_stacks: >-
  {%- set found = [] -%}
  {%- for name, entries in volume_backup_stacks.items() -%}
  {%- set there = __volume_backup_there[__volume_backup_folder ~ '/stacks/' ~ name ~ '.json'] | default('[]' | hash('sha256')) -%}
  {%- set _ = found.append(name) if there != entries | to_json(sort_keys=true) | hash('sha256') -%}
  {%- endfor -%}
  {{ found }}

# For monsterstack.swarm.work_plan. The rest is looked up, so that it costs nothing without a repository.
volume_backup_needs: "{{ lookup('ansible.builtin.vars', '__volume_backup_wanted') if volume_backup_repository
  else {'work': '/etc/swarm-backup/config.json' in volume_backup_host_info.files} }}"
__volume_backup_wanted:
  work: "{{ __volume_backup_outdated or __volume_backup_changed_stacks | length > 0 }}"
  refusals: "{{ __volume_backup_rules | selectattr('broken') | map(attribute='text') if __volume_backup_place | int == 0 else [] }}"
__volume_backup_rules:
  - broken: "{{ not volume_backup_password }}"
    text: "volume_backup_password: the repository needs a password. Set it from a vault, and keep a copy outside the cluster."
  - broken: "{{ volume_backup_repository is not match('/|[a-z0-9]+:') }}"
    text: "volume_backup_repository: it is neither an absolute path nor a restic URL. Write, for example, s3:https://s3.example.com/bucket."
  - broken: "{{ volume_backup_keep.values() | map('int') | select('gt', 0) | list | length == 0 }}"
    text: "volume_backup_keep: it keeps no snapshot. Write, for example, {daily: 7}. To keep all, set volume_backup_prune_schedule to ''."
  - broken: "{{ __volume_backup_config.schedules.values() | reject('string') | list | length > 0 }}"
    text: "volume_backup_schedule: a schedule is not a text, because YAML reads 12:30 as a number. Write all schedules in quotes."
