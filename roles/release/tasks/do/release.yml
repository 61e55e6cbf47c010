---
# One release of one stack. roles/stack/tasks/main.yml has the part between the probe's start and its end.
- name: Reject missing images before the lock
  ansible.builtin.include_tasks:
    file: missing.yml
    apply:
      tags: [images, stack]
  when: not (build | default(true) | bool or __run.loads or release_recorded)
  tags: [images, stack]

- name: With the stack's lock
  tags: []  # its tasks have their own
  block:
    # Its result is what the cluster has recorded of the stack. The playbooks read it by the role guard's name for it.
    - name: Lock the stack  # noqa: var-naming[no-role-prefix]
      monsterstack.swarm._stack_lock:
        stack: "{{ __stack }}"
        state: taken
        wait: "{{ __lock_wait }}"
      register: guard_running
      tags: [always]

    - name: Resolve the stack configuration
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: inputs.yml
      tags: [images, stack]

    - name: Log in, resolve and build the images
      ansible.builtin.include_tasks:
        file: supply.yml
        apply:
          tags: [images, stack]
      when: __inputs.needs_login or __inputs.unknown | length > 0
      tags: [images, stack]

    - name: With the probe
      tags: [stack]
      block:
        - name: Start the probe
          monsterstack.swarm._availability_probe:
            state: started
            probe: "{{ __probe | combine({'new_port': __release_new_port}) }}"
          become: false
          register: __release_probe
          # Before the first release there is no traffic to lose.
          when:
            - probe | default(release_probe or __run.fail_on_loss) | bool
            - guard_running.running | default({}, true) | length > 0
            - __endpoint.probe_possible

        - name: Plan, deploy, verify and record
          ansible.builtin.import_role:
            name: monsterstack.swarm.stack
            rolespec_validate: false  # it would evaluate every input once more
          vars:
            stack_locked: true
      always:
        - name: Stop the probe
          monsterstack.swarm._availability_probe:
            state: stopped
            probe: "{{ __probe }}"
            print_report: true
          register: __release_probed
          when: __release_probe.pid is defined
  always:
    # After a good release this task makes no call: the task that recorded it has unlocked the stack.
    - name: Unlock the stack
      monsterstack.swarm._stack_lock:
        stack: "{{ __stack }}"
        state: released
      tags: [always]

    - name: Keep the data outside volumes, as chosen in the terminal
      monsterstack.swarm._container_keep:
        stack: "{{ __stack }}"
        services: "{{ stack_plan.to_keep }}"
      when: stack_plan.to_keep is defined
      tags: [stack]

    # A failed release has no summary, and its fix is often tried under the same tag.
    - name: Warn of sources that the failed release lacks
      monsterstack.swarm._release_summary:
        inputs: "{{ __inputs }}"
        nodes: "{{ __present }}"
        images: "{{ stack_plan.request.config.images }}"
        sources: "{{ images_sources_dir }}"
      when:
        - stack_record.outcome.failure | default([]) | length > 0
        - __release_builds
      tags: [stack]

- name: Print the summary
  ansible.builtin.import_tasks: summary.yml
  tags: [always]
