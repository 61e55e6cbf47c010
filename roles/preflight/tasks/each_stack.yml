---
# Called by name, for the hosts that stand for several stacks. Preflight has validated only the first stack.
- name: Validate each stack
  ansible.builtin.import_tasks: steps.yml
  vars:
    __preflight_steps: [inventory, hosts, credentials]

- name: Validate the stacks together
  monsterstack.swarm._controller:
    call: preflight.run_steps
    arguments:
      steps: [together]
  run_once: true
  register: preflight_together
