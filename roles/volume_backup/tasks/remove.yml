---
- name: Remove | Stop the timers and running jobs
  monsterstack.swarm._volume_backup:
    call: stop

- name: Remove | Remove the files; restic and the repository stay
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ [__volume_backup_done] + __volume_backup_unit_files + __volume_backup_own_files }}"
  vars:
    __volume_backup_timers: [swarm-backup@backup.timer, swarm-backup@drill.timer, swarm-backup@prune.timer]
    __volume_backup_unit_files: "{{ (__volume_backup_units + __volume_backup_timers) | map('regex_replace', '^', '/etc/systemd/system/') | list }}"
    __volume_backup_own_files:
      - "{{ __volume_backup_program }}"
      - "{{ __volume_backup_library }}"
      - /var/local/swarm-backup.prom
      - /var/lib/swarm-backup
      - /var/cache/swarm-backup
      - "{{ __volume_backup_folder }}"  # last: an interrupted run is repeated while it is there
