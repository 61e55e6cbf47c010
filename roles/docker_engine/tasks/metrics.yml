---
- name: Metrics | Write the program and the units
  monsterstack.swarm._text_files:
    files: "{{ __docker_engine_plan.metrics.files }}"
  diff: false
  changed_when: true  # a dry run must also report a timer that is only disabled
  vars:
    ansible_no_target_syslog: true  # the journal would get the whole program

- name: Metrics | Start and enable the timer
  ansible.builtin.systemd_service:
    name: "{{ __docker_engine_plan.metrics.timer }}"
    state: started
    enabled: true
    daemon_reload: true
  when: not ansible_check_mode
