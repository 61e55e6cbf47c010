---
# After volumes_replace.yml.
- name: Start the services
  monsterstack.swarm._volume_services:
    call: start
    arguments:
      services: "{{ __plan.start }}"
      first: "{{ __plan.first | default(omit) }}"
  register: __started
  delegate_to: "{{ preflight_plan.primary }}"
  run_once: true
  when: __plan.start | length > 0

# In a rehearsal, the services may need the migration that follows.
- name: Wait until the services are healthy
  monsterstack.swarm.stack_verdict:
    stack: "{{ __stack }}"
    services: "{{ __own_started }}"
    timeout: "{{ stack_timeout | default(0) | int or omit }}"
    patience: "{{ stack_patience | default(90) }}"
  register: __verdict
  delegate_to: "{{ preflight_plan.primary }}"
  run_once: true
  vars:
    __own_started: "{{ hostvars[preflight_plan.primary].preflight_host.stacks[__stack].services | default([])
      | map('regex_replace', '^', __stack ~ '_') | select('in', __started.services) | map('regex_replace', '^' ~ __stack ~ '_', '') | list }}"
  when: __started is changed and __own_started | length > 0 and not stack_repeats_jobs | default(false)

- name: Print the state of the services
  monsterstack.swarm.say:
    lines: "{{ __verdict.summary }}"
  run_once: true
  when: __verdict is not skipped

- name: Unlock the cluster
  monsterstack.swarm._stack_lock:
    scope: cluster
    state: released
  delegate_to: "{{ preflight_plan.primary }}"
  run_once: true
