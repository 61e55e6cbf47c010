---
- name: Install restic and the timers
  ansible.builtin.include_tasks: install.yml
  when: volume_backup_repository | length > 0 and __volume_backup_outdated

- name: Write the stacks' before and after commands
  ansible.builtin.copy:
    content: "{{ volume_backup_stacks[item] | to_json(sort_keys=true) }}"
    dest: "{{ __volume_backup_folder }}/stacks/{{ item }}.json"
    mode: "0600"
  loop: "{{ __volume_backup_changed_stacks if volume_backup_repository else [] }}"

- name: Remove the timers
  ansible.builtin.include_tasks: remove.yml
  when: volume_backup_repository | length == 0 and __volume_backup_folder ~ '/config.json' in __volume_backup_there
