---
# The stack_secrets module leaves what a service still uses.
- name: Clean | Remove the registry's unused secrets
  monsterstack.swarm._stack_secrets:
    call: prune
    arguments:
      stack: registry
      keep: "{{ __registry_plan.keep }}"
