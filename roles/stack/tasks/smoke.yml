---
# Before the release is written down: what answers wrongly must not become the one that others are
# put back to.
- name: Smoke | Ask for the page through every node
  block:
    - name: Smoke | Ask
      monsterstack.swarm.http_smoke:
        asked_from: "{{ stack_smoke.asked_from | default('controller') }}"
        addresses: "{{ __stack_smoke_now.addresses }}"
        inside: "{{ __stack_smoke_now.inside | default([]) }}"
        # A recorded release may be from before today's port.
        port: "{{ stack_smoke.port if stack_recorded | int == 0 or stack_smoke.port | string in stack_result.ports | default({}) else 0 }}"
        checks: "{{ stack_smoke.checks }}"
        edge: "{{ stack_smoke.edge | default(omit, true) }}"
      become: false
      register: __stack_smoked
  rescue:
    - name: Smoke | What was wrong
      monsterstack.swarm.say:
        lines: "{{ __stack_smoked.msg }}"
