---
- name: Remove | Stop the timer
  ansible.builtin.systemd_service:
    name: swarm-jobs.timer
    state: stopped
    enabled: false

# The timer's file goes last: an interrupted run is repeated while it is there.
- name: Remove | Remove the program, the logins and the units
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ [__scheduled_jobs_folder, '/var/local/swarm-jobs.prom'] + __scheduled_jobs_unit_files }}"
