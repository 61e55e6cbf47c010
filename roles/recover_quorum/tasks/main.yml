---
- name: Force a new cluster on one manager
  ansible.builtin.import_tasks: quorum.yml

- name: Rejoin the other nodes
  ansible.builtin.import_tasks: join.yml
