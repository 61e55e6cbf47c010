---
# Called by name, for all hosts: a play of which no host is left ends the run.
- name: Check whether the node responds
  ansible.builtin.import_tasks: look.yml
  vars:
    preflight_services: false
  when: inventory_hostname in __run.named_nodes

# It is expected not to answer: the plays that follow leave it out.
- name: Continue without the node
  ansible.builtin.meta: clear_host_errors
