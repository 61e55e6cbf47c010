---
# Called by name, on a drained node that upgrades.yml has found.
- name: Upgrade | Upgrade the engine's packages
  ansible.builtin.include_tasks: "{{ __docker_engine_manager }}/install.yml"
  vars:
    __docker_engine_upgrading: true
    __docker_engine_wanted: "{{ __docker_engine_plan.upgrade }}"
    __docker_engine_names: "{{ __docker_engine_wanted.engine }}"
    __docker_engine_list: "{{ __docker_engine_release.packages + __docker_engine_wanted.others }}"
  when: __docker_engine_newer | default(false) and not ansible_check_mode

# Debian's packages leave the old programs running.
- name: Upgrade | Restart containerd
  ansible.builtin.systemd_service:
    name: containerd.service
    state: restarted
    enabled: true
    daemon_reload: true

- name: Upgrade | Restart and enable the engine
  monsterstack.swarm._engine:
    call: "{{ item }}"
  loop: [restart, enable]
