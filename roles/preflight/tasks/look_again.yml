---
- name: Gather facts again
  ansible.builtin.import_tasks: look.yml

- name: Leave out the unreachable hosts
  ansible.builtin.import_tasks: leave_out.yml

# This host fails, and the others go on without it. A run that does not need it has the plan's warning.
- name: Leave out the host whose engine does not start
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ inventory_hostname }} is left out: {{ preflight_host.engine.problem }}. {{ preflight_host.engine.remedy }}"
  when:
    - preflight_host.skippable is not defined
    - preflight_host.engine.installed and not preflight_host.engine.running and not ansible_check_mode
