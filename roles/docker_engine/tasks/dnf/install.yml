---
- name: Dnf | Install the packages
  ansible.builtin.dnf:
    name: "{{ __docker_engine_list }}"
    state: "{{ 'latest' if __docker_engine_upgrading else 'present' }}"
    install_weak_deps: false
    use_backend: dnf4
    lock_timeout: "{{ docker_engine_lock_timeout }}"
