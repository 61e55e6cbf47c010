---
# The module cannot take exact versions and the newest of others at once, nor only download.
- name: Apt | Simulate the upgrade
  ansible.builtin.command:
    argv: "{{ ['apt-get', 'install', '--no-install-recommends', '--simulate'] + __docker_engine_list }}"
  register: __docker_engine_apt
  changed_when: false
  check_mode: false

- name: Apt | Note whether there are newer packages
  ansible.builtin.set_fact:
    __docker_engine_newer: "{{ __docker_engine_apt.stdout is search('(?m)^Inst ') }}"

# Before the old packages are removed: a repository that fails must leave no node without an engine.
- name: Apt | Download the packages
  ansible.builtin.command:
    argv: "{{ ['apt-get', 'install', '--no-install-recommends', '--yes', '--download-only',
      '-o', 'DPkg::Lock::Timeout=' ~ docker_engine_lock_timeout] + __docker_engine_list }}"
  changed_when: false  # a cache
  when: __docker_engine_newer and not ansible_check_mode
