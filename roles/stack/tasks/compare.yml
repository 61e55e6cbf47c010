---
- name: Compare | Validate the compose file, see what this release changes
  monsterstack.swarm.stack_release:
    stack: "{{ stack_name }}"
    state: read
    compose_text: "{{ __stack_rendered }}"
    # Of a recorded release they are no part, unless they were services then.
    jobs: "{{ stack_before | select('in', __stack_recorded.services) if stack_recorded | int > 0 else stack_before }}"
    volumes: "{{ stack_volumes }}"
    ignore: "{{ stack_lint_rules.ignore | default({}) | list }}"
    recreate: "{{ stack_recreate }}"
    canary_seconds: "{{ stack_canary.seconds | default(0) }}"
    serial: "{{ stack_serial }}"
    before: "{{ stack_running.versions }}"
    standing: "{{ stack_running.standing | default({}, true) }}"
  register: stack_plan
