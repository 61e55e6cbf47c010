---
- name: Dnf | Add Docker's repository
  ansible.builtin.copy:
    content: |
      # Written by monsterstack.swarm: edits are lost with its next run.
      [monsterstack-swarm-docker]
      name=Docker CE
      baseurl={{ __docker_engine_repository }}/{{ __docker_engine_plan.distribution.release }}/$basearch/stable
      gpgcheck=1
      gpgkey=file://{{ __docker_engine_key }}
      {% if docker_engine_version | string %}
      includepkgs=docker-ce-{{ __docker_engine_pin }} docker-ce-cli-{{ __docker_engine_pin }} containerd.io docker-*-plugin
      {% endif %}
    dest: /etc/yum.repos.d/monsterstack-swarm-docker.repo
    mode: "0644"
  when: __docker_engine_wanted.repository

# The module's list has another shape than apt's. The pin of an earlier run must hide no version.
- name: Dnf | List the engine's versions
  ansible.builtin.command:
    argv: [dnf, --quiet, --refresh, --disableexcludes=all, repoquery, --queryformat, "%{evr}", "{{ __docker_engine_names[0] }}"]
  register: __docker_engine_offered
  changed_when: false
  check_mode: false
