---
# The look is the only task of a host without work: the play ends where each host would skip the rest.
- name: Take together what this run means by the stack
  ansible.builtin.import_tasks: inputs.yml
  run_once: true

- name: End here where no host is asked
  ansible.builtin.meta: end_play
  when: survey_offline

- name: Look at each host once
  ansible.builtin.import_tasks: look.yml

- name: Leave the rest to the next play where an engine sleeps
  ansible.builtin.meta: end_play
  when: __asleep

- name: Refuse what cannot work, and plan the rest
  ansible.builtin.import_tasks: plan.yml
