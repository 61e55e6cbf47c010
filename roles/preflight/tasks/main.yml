---
# After controller.yml. Gathering facts is the only task of a host without work.
- name: Gather facts
  ansible.builtin.import_tasks: look.yml
  when: not preflight_offline

- name: Leave out the unreachable hosts
  ansible.builtin.import_tasks: leave_out.yml

- name: Validate the hosts and plan the run
  ansible.builtin.import_tasks: plan.yml
  vars:
    __preflight_steps: [awake, hosts, plan, credentials, protections, work, groups]
  when: not preflight_offline
