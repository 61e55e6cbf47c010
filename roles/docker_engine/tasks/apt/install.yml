---
- name: Apt | Pin the engine's version
  ansible.builtin.copy:
    content: |
      # Written by monsterstack.swarm from docker_engine_version.
      Package: docker-ce docker-ce-cli
      Pin: version /^5:{{ docker_engine_version | string | replace('.', '[.]') }}[.-]/
      Pin-Priority: 990
    dest: /etc/apt/preferences.d/monsterstack-swarm-docker
    mode: "0644"
  when: __docker_engine_wanted.source == 'docker' and docker_engine_version | string | length > 0

- name: Apt | Remove an earlier pin
  ansible.builtin.file:
    path: /etc/apt/preferences.d/monsterstack-swarm-docker
    state: absent
  when: __docker_engine_upgrading and docker_engine_version | string | length == 0

# Never purged: that would delete the engine's data with them.
- name: Apt | Remove the packages of the other source
  ansible.builtin.apt:
    name: "{{ __docker_engine_wanted.remove }}"
    state: absent
    lock_timeout: "{{ docker_engine_lock_timeout }}"
  when: __docker_engine_wanted.remove | default([]) | length > 0

# The module cannot replace what a failed installation of a newer version has left.
- name: Apt | Install the packages
  ansible.builtin.command:
    argv: "{{ ['apt-get', 'install', '--yes', '-qq', '--no-install-recommends', '-o', 'Dpkg::Options::=--force-confold',
      '-o', 'DPkg::Lock::Timeout=' ~ docker_engine_lock_timeout]
      + ([] if docker_engine_host.engine.installed else ['--allow-downgrades']) + __docker_engine_list }}"
  environment: {DEBIAN_FRONTEND: noninteractive}
  changed_when: true  # the plan has found them missing
  when: not __docker_engine_upgrading

- name: Apt | Upgrade the engine
  ansible.builtin.apt:
    name: "{{ __docker_engine_list }}"
    install_recommends: false
    lock_timeout: "{{ docker_engine_lock_timeout }}"
  when: __docker_engine_upgrading

- name: Apt | Upgrade the engine's other parts
  ansible.builtin.apt:
    name: "{{ __docker_engine_wanted.others }}"
    state: latest
    only_upgrade: true
    lock_timeout: "{{ docker_engine_lock_timeout }}"
  when: __docker_engine_upgrading
