---
- name: Install | Install restic with apt
  ansible.builtin.apt:
    name: restic
    update_cache: true
    install_recommends: false
    lock_timeout: 600
  when: not (ansible_check_mode or volume_backup_host_info.commands.restic) and volume_backup_host_info.os.package_manager != 'dnf'

- name: Install | Install restic with dnf, from EPEL
  ansible.builtin.dnf:
    name: "{{ item }}"
    use_backend: dnf4
    lock_timeout: 600
  loop: [epel-release, restic]
  when: not (ansible_check_mode or volume_backup_host_info.commands.restic) and volume_backup_host_info.os.package_manager == 'dnf'

- name: Install | Read restic's version
  ansible.builtin.command: restic version  # no module reports it
  register: __volume_backup_restic
  changed_when: false
  when: not ansible_check_mode

- name: Install | Install the backup program
  monsterstack.swarm._files:
    call: write
    arguments:
      folders: "{{ {__volume_backup_folder ~ '/stacks': '0700'} }}"
      files: "{{ dict(__volume_backup_installed | zip(query('ansible.builtin.file', *__volume_backup_package, rstrip=false)))
        | combine({__volume_backup_program: __volume_backup_launcher}) }}"
      modes: "{{ {__volume_backup_program: '0755'} }}"
  diff: false
  vars:
    ansible_no_target_syslog: true  # the journal would get the whole program
    __volume_backup_installed: "{{ [__volume_backup_library ~ '/swarm_backup/'] | product(__volume_backup_package | map('basename')) | map('join') }}"
    # ansible-test allows this first line only in modules, so the file lacks it.
    __volume_backup_launcher: |-
      #!/usr/bin/python3
      {{ lookup('ansible.builtin.file', role_path ~ '/files/launcher.py', rstrip=false) }}

# A configuration that cannot open the repository never replaces one that can.
- name: Install | Install the configuration and open the repository
  monsterstack.swarm._volume_backup:
    call: install
    arguments:
      config: "{{ __volume_backup_plan.config }}"
      create: true
  when: inventory_hostname == __volume_backup_creator

- name: Install | Test the configuration on the other nodes
  monsterstack.swarm._volume_backup:
    call: install
    arguments:
      config: "{{ __volume_backup_plan.config }}"
  when: inventory_hostname != __volume_backup_creator

- name: Install | Write the systemd services
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ dict(['/etc/systemd/system/'] | product(__volume_backup_units) | map('join')
        | zip(query('ansible.builtin.template', *(__volume_backup_units | product(['.j2']) | map('join'))))) }}"

- name: Install | Write the timers
  monsterstack.swarm._files:
    call: write
    arguments:
      files: "{{ {'/etc/systemd/system/swarm-backup@' ~ item.key ~ '.timer': lookup('ansible.builtin.template', 'swarm-backup.timer.j2')} }}"
  loop: "{{ __volume_backup_plan.timers | dict2items }}"

- name: Install | Announce the drill on a node that has had none
  monsterstack.swarm.say:
    lines: >-
      NOTE {{ inventory_hostname }}: a restore drill now runs at '{{ volume_backup_drill_schedule }}', and downloads the newest snapshots.
      To drill only by hand, set volume_backup_drill_schedule to "".
  when:
    - "'drill' in __volume_backup_plan.jobs"
    - "'swarm-backup@drill.timer' in volume_backup_host_info.stopped_units | default([])"

- name: Install | Start the timers that have a schedule
  monsterstack.swarm._volume_backup:
    call: schedule
    arguments:
      jobs: "{{ __volume_backup_plan.jobs }}"

- name: Install | Mark the setup as complete
  monsterstack.swarm._files:
    call: write_private
    arguments:
      path: "{{ __volume_backup_done }}"
      text: "{{ __volume_backup_plan.digest }}"
