---
# After waiting for others: what the survey saw is what was there before them.
- name: Look at each host again
  ansible.builtin.import_tasks: look_again.yml

- name: Decide again who makes and who joins the cluster
  ansible.builtin.import_tasks: decide.yml

- name: Find the hosts with work again
  ansible.builtin.import_tasks: work.yml
