---
- name: Dnf | Install gpg
  ansible.builtin.dnf:
    name: [gnupg2]
    use_backend: dnf4
    lock_timeout: "{{ docker_engine_lock_timeout }}"
