---
# dnf-automatic comes before the configuration, because its package brings the file. A dry run may have no package lists.
- name: Automatic updates | Install dnf-automatic
  ansible.builtin.dnf:
    name: [dnf-automatic]
    use_backend: dnf4
    lock_timeout: "{{ docker_engine_lock_timeout }}"
  when: "'dnf-automatic' in __docker_engine_plan.updates.packages and not ansible_check_mode"

- name: Automatic updates | Protect the engine from automatic updates
  monsterstack.swarm._patches:
    call: configure_automatic
    arguments:
      mode: "{{ __docker_engine_plan.updates.mode }}"
  changed_when: true  # the plan has found a difference, which a dry run must report also if only the package is missing

# unattended-upgrades comes after the configuration, because it is active once it is installed.
- name: Automatic updates | Install unattended-upgrades
  ansible.builtin.apt:
    name: [unattended-upgrades]
    update_cache: true
    install_recommends: false
    lock_timeout: "{{ docker_engine_lock_timeout }}"
  when: "'unattended-upgrades' in __docker_engine_plan.updates.packages and not ansible_check_mode"

- name: Automatic updates | Start and enable the timers
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    masked: false
  loop: "{{ __docker_engine_plan.updates.timers }}"
  when: not ansible_check_mode
