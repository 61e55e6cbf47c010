---
# After waiting for another run: the facts are older than its changes.
- name: Gather facts again
  ansible.builtin.import_tasks: look_again.yml

- name: Plan again
  ansible.builtin.import_tasks: steps.yml
  vars:
    __preflight_steps: [plan, protections, work, groups]
  run_once: true
