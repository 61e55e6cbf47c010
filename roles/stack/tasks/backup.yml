---
- name: Backup | Back up the volumes before the jobs
  block:
    # The databases of all nodes come first, so that no restored row names a missing file.
    - name: Backup | Take the snapshots
      monsterstack.swarm._volume_backup:
        call: back_up_before
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          release: "{{ stack_plan.work.prepare.backup }}"
          part: "{{ item[0] }}"
      loop: "{{ ['databases', 'files'] | product(stack_plan.request.config.nodes.values() | list or [inventory_hostname]) }}"
      loop_control:
        label: "{{ item[0] }} on {{ item[1] }}"
        break_when: [__stack_backed_up is failed]
      delegate_to: "{{ item[1] }}"
      register: __stack_backed_up
  rescue:
    - name: Backup | Stop the release
      monsterstack.swarm.say:
        refuse: true
        lines:
          - "The backup has failed: {{ __stack_backed_up.results | select('failed') | map(attribute='msg') | join(' ') }}"
          - "{{ __stack_without_backup }}"

- name: Backup | Name the volumes, or stop a release without any
  monsterstack.swarm.say:
    refuse: "{{ __stack_saved | length == 0 }}"
    lines: "{{ 'Backed up before release ' ~ stack_plan.work.prepare.backup ~ ': ' ~ __stack_saved | join(', ') if __stack_saved
      else ['The backups leave out all volumes of this stack. See volume_backup_exclude.', __stack_without_backup] }}"
  vars:
    __stack_saved: "{{ __stack_backed_up.results | map(attribute='saved') | flatten | unique | list }}"
