---
# ansible-playbook rolling_update.yml [-e tag=2.0] [-e canary=true | -e serial=2] [-e services=frontend] [-e build=false]
# Without a tag: what the registries have newer for the tags that run.
- name: Run preflight
  ansible.builtin.import_playbook: survey.yml
  vars:
    survey_skip_unreachable: true
    survey_cluster: true
    survey_operation: rolling_update
    survey_credentials: true
    survey_release: true
    release_pull: "{{ tag is not defined }}"
    survey_started: true

- name: Release the stack
  ansible.builtin.import_playbook: release.yml
  vars:
    release_probe: true
    release_pull: "{{ tag is not defined }}"
