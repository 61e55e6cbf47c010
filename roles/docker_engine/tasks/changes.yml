---
# Called by name, for a playbook that restarts the engines of a running cluster in an order of its own.
# Here, because nothing is touched yet, in a dry run too.
- name: Changes | Validate the settings
  ansible.builtin.import_tasks: refuse.yml
  any_errors_fatal: true

- name: Changes | Group the nodes whose engines would be restarted
  ansible.builtin.group_by:
    key: "{{ docker_engine_changes_group }}"
  changed_when: false
  when: __docker_engine_plan.restarts
