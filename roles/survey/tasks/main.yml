---
# After controller.yml. Gathering facts is the only task of a host without work.
- name: Gather facts
  ansible.builtin.import_tasks: look.yml
  when: not survey_offline

- name: Leave out the unreachable hosts
  ansible.builtin.import_tasks: leave_out.yml

- name: Validate the hosts and plan the run
  ansible.builtin.import_tasks: plan.yml
  vars:
    __survey_steps: [awake, hosts, plan, credentials, build, protections, work, groups]
  when: not survey_offline
