---
- name: Restart the engine
  ansible.builtin.systemd_service:
    name: docker.service
    state: restarted
