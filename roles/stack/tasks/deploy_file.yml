---
# Deploys `__stack_file` on the manager. module_utils/engine/stack_deploy.py does the same inside a module.
- name: Deploy | {{ __stack_what }}
  community.docker.docker_stack:
    name: "{{ stack_name }}"
    compose: ["{{ __stack_file }}"]
    with_registry_auth: "{{ __stack_auth | default(stack_plan.work.deploy.registry_auth) }}"
    resolve_image: never  # the digests stand in the file; nobody may choose others
  environment: "{{ stack_plan.environment | default({}) }}"
  register: __stack_deployed
  changed_when: __stack_deployed | monsterstack.swarm._has_changed
  no_log: true  # Docker's errors quote environment values
  until: not __stack_deployed | monsterstack.swarm._is_transient
  retries: "{{ __stack_retries }}"
  delay: "{{ __stack_pause }}"
