---
# Swarm rolls back services, not releases, and what waits for a place waits for ever: the last good
# release is put back whole, with what it used, which is kept until a release converges.
- name: Restore | The last good release
  when: stack_plan.deploy_needed and stack_running.current is not none
  block:
    - name: Restore | Read it
      monsterstack.swarm.stack_release:
        stack: "{{ stack_name }}"
        state: read
        release: "{{ stack_running.current.number }}"
        volumes: "{{ stack_volumes }}"
        recreate: "{{ __stack_obstacles.services | default([]) }}"
      register: __stack_last
      until: __stack_last is success or __stack_last.msg | default('') is not search(__stack_passes)
      retries: "{{ __stack_tries }}"
      delay: "{{ __stack_pause }}"

    - name: Restore | Its compose file
      monsterstack.swarm.private_file:
        path: "{{ __stack_compose_file }}"
        text: "{{ __stack_recorded_head }}{{ __stack_last.redeployable_text }}"

    - name: Restore | Remove what Swarm cannot update in place
      monsterstack.swarm._stack_obstacles:
        stack: "{{ stack_name }}"
        obstacles: "{{ __stack_last.obstacles }}"
      when: __stack_last.obstacles | default({}) | length > 0

    - name: Restore | What the bad release brought goes with it
      ansible.builtin.include_tasks: remove_services.yml
      vars:
        # Also those that an interrupted run before this one had begun.
        __stack_leaving: "{{ stack_plan.services | reject('in', __stack_last.services) }}"

    - name: Restore | Hand it to Swarm
      ansible.builtin.include_tasks: hand_over.yml
      vars:
        __stack_text: "{{ __stack_last.handed_over }}"
        __stack_source: "{{ __stack_last }}"

    - name: Restore | Verdict of every service
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_name }}"
        # Little patience with a new release is none with the old one.
        timeout: "{{ [stack_timeout | int, __stack_last.seconds_needed] | max }}"
        services: "{{ __stack_last.services }}"
        ill_before: "{{ stack_plan.ill | list | select('in', __stack_last.services) | list }}"
        before: "{{ __stack_last.versions }}"
        fail: false
      register: __stack_restored
  rescue:
    - name: Restore | Say that it could not be put back
      monsterstack.swarm.say:
        refuse: true
        lines: |-
          {{ __stack_said }}
          Release {{ stack_running.current.number }} ({{ stack_running.current.tag }}) was to be put back, and that failed:
          {{ ansible_failed_result | monsterstack.swarm._docker_error(__stack_last) }}
          What runs may be a mix of both. As soon as the managers answer,
          'ansible-playbook playbooks/rollback.yml -e stack={{ stack_name }} -e release={{ stack_running.current.number }}' puts it back.

- name: Restore | Say it
  monsterstack.swarm.say:
    refuse: "{{ (__stack_to_ask + __stack_unpulled) | length == 0 }}"
    lines: |-
      {{ __stack_said }}
      {% if __stack_restored.verdict is defined %}
      Release {{ stack_running.current.number }} ({{ stack_running.current.tag }}) was put back: {{ __stack_restored.verdict }}.
      {% for line in __stack_restored.summary %}
      {{ line }}
      {% endfor %}
      {% for job in __stack_last.jobs_again %}
      The job {{ job }} ran again, as it is in that release: docs/stacks.md, A job before each release.
      {% endfor %}
      {% elif not stack_plan.deploy_needed %}
      Nothing was deployed by this run: the stack was like that before.
      {% else %}
      There is no release before it to go back to: what runs was left as it is.
      {% endif %}

# Only its node knows what a health check said, or why a pull failed: Swarm reports "No such image" for every cause.
- name: Restore | Ask the nodes why their tasks ended
  monsterstack.swarm._task_cause_info:
    container: "{{ item.container | default(omit) }}"
    task: "{{ item.task | default(omit) }}"
  loop: "{{ __stack_to_ask + __stack_unpulled }}"
  loop_control: {label: "{{ item.service }}"}
  delegate_to: "{{ stack_nodes[item.node] }}"
  register: __stack_ended

- name: Restore | Say why
  monsterstack.swarm.say:
    refuse: true
    lines: "{{ [__stack_said | split('\n') | first] + __stack_ended.results | monsterstack.swarm.ended_containers }}"
