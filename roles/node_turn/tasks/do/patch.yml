---
- name: Install the package updates
  monsterstack.swarm._patches:
    call: install
    arguments:
      lock_timeout: "{{ docker_engine_lock_timeout | default(omit) }}"
  register: __node_turn_patched

- name: Reboot if the updates need it
  ansible.builtin.include_tasks: "{{ role_path }}/tasks/do/reboot.yml"
  when: __node_turn_patched.pending.reboot | length > 0
