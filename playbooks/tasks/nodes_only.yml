---
# For a play on `…:localhost` that a report follows. Ansible ends the run when every host of a play has failed, so the
# controller is one of them, with nothing to do.
- name: End the play on the controller
  ansible.builtin.meta: end_host
  when: "'managers' not in group_names and 'workers' not in group_names"
