---
# Called by name, where some hosts may be silent: the others go on, and the run does not end with an error for them.
- name: Gather facts
  ansible.builtin.import_tasks: look.yml
  vars:
    preflight_services: false

- name: Continue with the hosts that respond
  ansible.builtin.meta: clear_host_errors
