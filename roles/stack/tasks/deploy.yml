---
- name: Deploy | Store the secrets, under names made from their contents
  monsterstack.swarm.stack_secrets:
    stack: "{{ stack_name }}"
    secrets: "{{ stack_secrets }}"
    configs: "{{ stack_configs if stack_recorded | int == 0 else {} }}"
    key: "{{ stack_secret_key }}"
    adopted: "{{ stack_running.adopted | default({}) }}"
  when: __stack_secrets_missing or (stack_configs | length > 0 and stack_plan.deploy_needed)

- name: Deploy | Log in for the deprecated stack_login
  ansible.builtin.include_tasks: login.yml
  when: stack_login | bool and stack_plan.deploy_needed and not ansible_check_mode

- name: Deploy | Pin volumes to their nodes, and create shared folders
  monsterstack.swarm._stack_data:
    labels: "{{ __stack_lint.prepare.labels | default({}) }}"
    folders: "{{ __stack_lint.prepare.folders | default([]) }}"
  when: stack_plan.deploy_needed and __stack_lint.prepare | default({}) | length > 0

- name: Deploy | Remove what a failed release left in the way
  monsterstack.swarm._stack_obstacles:
    stack: "{{ stack_name }}"
    obstacles: "{{ __stack_obstacles }}"
  when: __stack_obstacles.harmless | default(false)

- name: Deploy | What runs once, before the services change
  ansible.builtin.include_tasks: before.yml
  loop: "{{ stack_plan.steps | default([]) if stack_plan.deploy_needed and not ansible_check_mode else [] }}"
  loop_control:
    loop_var: __stack_step
    label: "{{ __stack_step.services | join(', ') }}"

# The text that was planned and linted: the stack's files may have been edited since.
- name: Deploy | Leave the compose file on the manager, for people
  monsterstack.swarm.private_file:
    path: "{{ __stack_compose_file }}"
    text: "{{ stack_plan.text }}"
  # What the survey saw of it may be older than the stack's lock.
  when: stack_plan.deploy_needed or __stack_compose_differs

- name: Deploy | The same for this rollout alone, at another pace or without jobs that ran already
  monsterstack.swarm.private_file:
    path: "{{ __stack_handed_file }}"
    text: "{{ stack_plan.handed_over }}"
  when: __stack_hands_other and not ansible_check_mode

# Swarm takes a stack service by service: what fails in between leaves a mix of two releases.
- name: Deploy | All of it
  when: stack_plan.deploy_needed and not ansible_check_mode
  block:
    - name: Deploy | Let nobody keep an image that was set by hand
      monsterstack.swarm.stack_release:
        stack: "{{ stack_name }}"
        state: labelled
        services: "{{ __stack_unjudged }}"
      register: __stack_deployed
      until: __stack_deployed is success or __stack_deployed.msg | default('') is not search(__stack_passes)
      retries: "{{ __stack_tries }}"
      delay: "{{ __stack_pause }}"
      when: __stack_unjudged | length > 0

    # As late as possible: clients get no response until the new tasks run.
    - name: Deploy | Remove what Swarm cannot update in place
      monsterstack.swarm._stack_obstacles:
        stack: "{{ stack_name }}"
        obstacles: "{{ __stack_obstacles }}"
      register: __stack_deployed
      when: not __stack_obstacles.harmless | default(true)

    - name: Deploy | Hand it to Swarm
      community.docker.docker_stack:
        name: "{{ stack_name }}"
        compose: ["{{ __stack_handed_file if __stack_hands_other else __stack_compose_file }}"]
        with_registry_auth: "{{ __stack_needs_login }}"
        resolve_image: never  # the digests stand in the file; nobody may choose others
      register: __stack_deployed
      changed_when: __stack_took
      no_log: true  # Docker's errors quote environment values
      until: __stack_settled
      retries: "{{ __stack_tries }}"
      delay: "{{ __stack_pause }}"
  rescue:
    - name: Deploy | Swarm has not taken all of it
      monsterstack.swarm.say:
        lines: "{{ __stack_refusal }}"

- name: Deploy | Watch the first task
  monsterstack.swarm.availability_probe:
    state: watched
    probe: "{{ stack_canary.probe }}"
    version: "{{ stack_release_tag }}"
    seconds: "{{ stack_canary.seconds }}"
    timeout: "{{ stack_canary.seconds + stack_plan.first_seconds }}"
  register: __stack_watched
  when: __stack_is_canary and not __stack_cut and not ansible_check_mode

- name: Deploy | What was seen of it
  monsterstack.swarm.say:
    lines: "canary {{ __stack_watched.verdict }}: {{ __stack_watched.why }}"
  when: __stack_is_canary and not __stack_cut and not ansible_check_mode
