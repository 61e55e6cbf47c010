---
- name: Reject settings that cannot work
  monsterstack.swarm.say:
    lines: "{{ __volume_backup_plan.refusals }}"
    refuse: true
  when: volume_backup_repository | length > 0 and 'refusals' in __volume_backup_plan

- name: Install restic and the timers
  ansible.builtin.include_tasks: install.yml
  when: volume_backup_repository | length > 0 and __volume_backup_plan.outdated

- name: Write the stacks' before and after commands
  ansible.builtin.copy:
    content: "{{ __volume_backup_plan.stacks[item] }}"
    dest: "{{ __volume_backup_folder }}/stacks/{{ item }}.json"
    mode: "0600"
  loop: "{{ __volume_backup_plan.stacks | list if volume_backup_repository else [] }}"

- name: Remove the timers
  ansible.builtin.include_tasks: remove.yml
  when: volume_backup_repository | length == 0 and __volume_backup_folder ~ '/config.json' in volume_backup_host_info.files
