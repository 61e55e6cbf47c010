---
# ansible-playbook playbooks/rollback.yml [-e release=3]: the previous or another recorded release again, whole and by digest.
# The numbers of replicas and renewed secrets stay as they are now.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_cluster: true
    preflight_from_record: true
    preflight_credentials: true
    preflight_release: true
    preflight_started: true
    preflight_short: true

# Chosen under the stack's lock, so that nobody else comes between; what is not recorded is refused there.
- name: Deploy the earlier release
  ansible.builtin.import_playbook: release.yml
  vars:
    release_probe: true
    release_recorded: true
