---
- name: Apt | Install gpg and the certificate authorities
  ansible.builtin.apt:
    name: [ca-certificates, gpg]
    update_cache: true
    install_recommends: false
    lock_timeout: "{{ docker_engine_lock_timeout }}"
