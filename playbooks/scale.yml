---
# ansible-playbook playbooks/scale.yml -e frontend=6: as many replicas as that, until the inventory says a new number.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_cluster: true
    preflight_operation: scale
    preflight_credentials: true
    preflight_release: true
    preflight_started: true
    preflight_short: true
    release_scaled: true

- name: Scale the services
  ansible.builtin.import_playbook: release.yml
  vars:
    release_scaled: true
    release_keeps_images: true
    release_probe: true
