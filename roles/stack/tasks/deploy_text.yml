---
# Deploys `__stack_text`, which is not the stack's own file: a job, other update settings, or a recorded release.
# `__stack_staged` is its path if the manager has it already. Only the temporary file has the passwords of databases.
- name: Deploy | With a temporary file
  vars:
    __stack_temporary: "{{ stack_dir }}/{{ stack_name }}/rollout.json"
  environment: "{{ stack_plan.environment | default({}) }}"
  block:
    - name: Deploy | Write the file
      monsterstack.swarm._private_file:
        path: "{{ __stack_temporary }}"
        text: "{{ lookup('monsterstack.swarm._with_passwords', __stack_text) }}"
      register: __stack_deployed  # a file that cannot be written is a failed deployment
      changed_when: false
      when: not __stack_staged | default('')

    - name: Deploy | {{ __stack_what }}
      community.docker.docker_stack:
        name: "{{ stack_name }}"
        compose: ["{{ __stack_staged | default(__stack_temporary, true) }}"]
        with_registry_auth: "{{ __stack_auth | default(stack_plan.work.deploy.registry_auth) }}"
        resolve_image: never
      register: __stack_deployed
      # An attempt that seemed to fail may have changed everything, and then the next one changes nothing.
      changed_when: __stack_deployed is changed or __stack_deployed.attempts | default(1) > 1
      no_log: true  # Docker's errors quote environment values
      until: not __stack_deployed | monsterstack.swarm._is_transient
      retries: "{{ __stack_retries }}"
      delay: "{{ __stack_pause }}"
  always:
    - name: Deploy | Remove the file
      ansible.builtin.file:
        path: "{{ __stack_temporary }}"
        state: absent
      changed_when: false
      when: not __stack_staged | default('')
