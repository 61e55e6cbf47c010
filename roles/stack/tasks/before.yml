---
# One step before the services change: a job, what a job needs and does not run yet, or new services beside a global
# one that changes. Nobody may start a job again by accident, so it is removed when it has ended.
# Of an interrupted run; or it was a service until today, and Swarm changes no service into a job.
- name: Before | Remove an earlier service of that name, a job at its end
  monsterstack.swarm.job_absent:
    stack: "{{ stack_name }}"
    service: "{{ __stack_step.services[0] }}"
  when: __stack_step.job

- name: Before | A step
  block:
    - name: Before | The compose file of this step
      monsterstack.swarm.private_file:
        path: "{{ __stack_before_file }}"
        text: "{{ __stack_step.text }}"

    - name: Before | Hand it to Swarm
      community.docker.docker_stack:
        name: "{{ stack_name }}"
        compose: ["{{ __stack_before_file }}"]
        with_registry_auth: "{{ __stack_needs_login }}"
        resolve_image: never
      register: __stack_begun
      vars:
        __stack_answer: "{{ __stack_begun }}"
      changed_when: __stack_took
      no_log: true  # Docker's errors quote environment values
      until: __stack_settled
      retries: "{{ __stack_tries }}"
      delay: "{{ __stack_pause }}"

    - name: Before | Wait for it
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_name }}"
        services: "{{ __stack_step.services }}"
        timeout: "{{ stack_timeout | int or __stack_step.seconds }}"
        patience: "{{ stack_patience }}"
        logs: "{{ __stack_step.job }}"
      register: __stack_went

    - name: Before | What it said
      monsterstack.swarm.say:
        lines: "{{ __stack_went.report }}"
  rescue:
    - name: Before | End the release
      monsterstack.swarm.say:
        refuse: true
        lines: |-
          Release {{ stack_release_tag }} of the stack {{ stack_name }}: {{ __stack_step.services | join(', ') }} {{
            'has to run to its end before it, and did not' if __stack_step.job else 'has to run before the others change, and does not' }}.
          {% for line in ansible_failed_result.report | default([ansible_failed_result | monsterstack.swarm._docker_error(stack_plan)]) %}
          {{ line }}
          {% endfor %}
          No other service was changed.
          {% if __stack_step.made %}
          Made for it, and left for the next run: {{ (__stack_step.made + (__stack_secrets_wanted | map('regex_replace', '^', 'secret ')
            | list if stack_running.current is none else [])) | join(', ') }}.
          {% endif %}
  always:
    - name: Before | Remove the job
      community.docker.docker_swarm_service:
        name: "{{ stack_name }}_{{ __stack_step.services[0] }}"
        state: absent
      when: __stack_step.job

    - name: Before | Remove its compose file
      ansible.builtin.file:
        path: "{{ __stack_before_file }}"
        state: absent
