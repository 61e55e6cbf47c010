---
- name: Skip the preparation
  ansible.builtin.meta: noop
