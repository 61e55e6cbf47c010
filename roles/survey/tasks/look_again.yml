---
- name: Gather facts again
  ansible.builtin.import_tasks: look.yml

# As a machine that cannot be reached: this host fails, and the others go on without it.
- name: Leave out the host whose engine does not start
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ inventory_hostname }} is left out: {{ survey_host.engine.problem }}. {{ survey_host.engine.remedy }}"
  when: survey_host.engine.installed and not survey_host.engine.running and not ansible_check_mode
