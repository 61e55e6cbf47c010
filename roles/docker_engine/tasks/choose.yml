---
# Sets the repository up for `__docker_engine_wanted`, after which `__docker_engine_release` has the version.
- name: Choose | Print what the package manager waits for
  monsterstack.swarm.say:
    lines: >-
      {{ inventory_hostname }}: waiting for {{ docker_engine_host.busy.packages }}, which holds apt's lock,
      up to {{ docker_engine_lock_timeout }} s.
  when: docker_engine_host.busy.packages is not none

- name: Choose | Trust the key of Docker's repository
  ansible.builtin.include_tasks: key.yml
  when: __docker_engine_wanted.repository and not ansible_check_mode

- name: Choose | List the versions
  ansible.builtin.include_tasks: "{{ __docker_engine_manager }}/list.yml"

- name: Choose | Reject a version that is missing or breaks a Swarm
  monsterstack.swarm.say:
    refuse: true
    lines: >-
      {{ inventory_hostname }}: {{ __docker_engine_release.problem }}. Set docker_engine_version to another version.
      {{ '' if __docker_engine_wanted.source == 'docker' else "Docker's own repository has more: docker_engine_source: docker." }}
  when: __docker_engine_wanted.engine | length > 0 and __docker_engine_release.problem | length > 0
