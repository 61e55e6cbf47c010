---
# Called by name, on the controller.
- name: Take together what this run means by the stack
  ansible.builtin.import_tasks: inputs.yml

- name: Refuse what cannot work, before any host is touched
  ansible.builtin.import_tasks: inventory.yml
