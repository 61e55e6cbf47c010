---
- name: Dnf | Compare the packages
  # An upgrade of the engine's own packages is what was asked for.
  ansible.builtin.dnf:  # noqa: package-latest
    name: "{{ __docker_engine_list }}"
    state: latest
    disable_excludes: all
    use_backend: dnf4
  check_mode: true
  register: __docker_engine_dnf
  changed_when: false

- name: Dnf | Note whether there are newer packages
  ansible.builtin.set_fact:
    __docker_engine_newer: "{{ __docker_engine_dnf.results | select('match', 'Install') | length > 0 }}"
