---
- name: Stale links | Create the folder for Docker's drop-ins
  ansible.builtin.file:
    path: "{{ __docker_engine_plan.stale_links | first | dirname }}"
    state: directory
    mode: u+rwx

- name: Stale links | Write the drop-in
  monsterstack.swarm._text_files:
    files: "{{ __docker_engine_plan.stale_links }}"

- name: Stale links | Reload systemd
  ansible.builtin.systemd_service:
    daemon_reload: true
  when: not ansible_check_mode
