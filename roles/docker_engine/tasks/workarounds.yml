---
- name: Workarounds | Write the drop-in and the service
  monsterstack.swarm._text_files:
    files: "{{ __docker_engine_plan.workarounds }}"
  diff: false
  vars:
    ansible_no_target_syslog: true  # the journal would get the whole program

- name: Workarounds | Restart swarm-missed-stops
  ansible.builtin.systemd_service:
    name: swarm-missed-stops
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode
