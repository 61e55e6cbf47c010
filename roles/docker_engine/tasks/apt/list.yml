---
- name: Apt | Add Docker's repository
  ansible.builtin.copy:
    content: |
      # Written by monsterstack.swarm: edits are lost with its next run.
      Types: deb
      URIs: {{ __docker_engine_repository }}
      Suites: {{ docker_engine_host.os.codename }}
      Components: stable
      Signed-By: {{ __docker_engine_key }}
    dest: /etc/apt/sources.list.d/monsterstack-swarm-docker.sources
    mode: "0644"
  when: __docker_engine_wanted.repository

# The lists say what there is, and are no state of the host's.
- name: Apt | Update the package lists
  ansible.builtin.apt:
    update_cache: true
    lock_timeout: "{{ docker_engine_lock_timeout }}"
  changed_when: false
  check_mode: false

# No module lists the versions that are not the candidate.
- name: Apt | List the engine's versions
  ansible.builtin.command:
    argv: [apt-cache, madison, "{{ __docker_engine_names[0] }}"]
  register: __docker_engine_offered
  changed_when: false
  check_mode: false
