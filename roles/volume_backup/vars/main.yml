---
__volume_backup_program: /usr/local/sbin/swarm-backup
__volume_backup_library: /usr/local/lib/swarm-backup  # files/launcher.py has the same path
__volume_backup_package: "{{ query('ansible.builtin.fileglob', role_path ~ '/files/swarm_backup/*.py') | sort }}"
__volume_backup_folder: /etc/swarm-backup
__volume_backup_done: /etc/swarm-backup/installed
__volume_backup_units:
  - swarm-backup@.service
  - swarm-backup-boot.service
__volume_backup_wanted:
  repository: "{{ volume_backup_repository }}"
  password: "{{ volume_backup_password }}"
  environment: "{{ volume_backup_environment }}"
  ca: "{{ volume_backup_ca }}"
  ssh_key: "{{ volume_backup_ssh_key }}"
  known_hosts: "{{ volume_backup_known_hosts }}"
  # A manager's facts say whether the swarm is a rehearsal, or still waits for its data.
  read_only: "{{ volume_backup_read_only | bool
    or true in volume_backup_nodes | map('extract', hostvars) | map(attribute='preflight_host.recovery.only_reads', default=false) }}"
  schedule: "{{ volume_backup_schedule }}"
  drill_schedule: "{{ volume_backup_drill_schedule }}"
  prune_schedule: "{{ volume_backup_prune_schedule }}"
  keep: "{{ volume_backup_keep }}"
  keep_removed_days: "{{ volume_backup_keep_removed_days }}"
  include: "{{ volume_backup_include }}"
  exclude: "{{ volume_backup_exclude }}"
  max_age_hours: "{{ volume_backup_max_age_hours }}"
  connect_timeout: "{{ volume_backup_connect_timeout }}"
  hook_timeout: "{{ volume_backup_hook_timeout }}"
  timeout: "{{ volume_backup_timeout }}"
  nodes: "{{ volume_backup_nodes }}"
  stacks: "{{ volume_backup_stacks }}"
  sources: "{{ query('ansible.builtin.file', *(__volume_backup_package
    + query('ansible.builtin.fileglob', role_path ~ '/templates/*', role_path ~ '/files/*.py'))) }}"
# module_utils/backup/timers.py
__volume_backup_plan: "{{ volume_backup_host_info.files | monsterstack.swarm._backup_timers(inventory_hostname, __volume_backup_wanted,
  volume_backup_host_info.stopped_units | default([])) }}"

# For preflight's work_plan.py. The plan is looked up, so that it costs nothing without a repository.
volume_backup_needs: "{{ lookup('ansible.builtin.vars', '__volume_backup_plan') if volume_backup_repository
  else {'work': '/etc/swarm-backup/config.json' in volume_backup_host_info.files} }}"

# The oldest restic creates the repository, because versions before 0.14 cannot open one that a newer version created.
__volume_backup_versions: "{{ ansible_play_hosts | map('extract', hostvars, '__volume_backup_restic') | map(attribute='stdout', default='') }}"
__volume_backup_creator: "{{ ansible_play_hosts | zip(__volume_backup_versions) | selectattr(1, 'match', 'restic 0[.](9|1[0-3])[.]')
  | map('first') | first | default(ansible_play_hosts[0]) }}"
