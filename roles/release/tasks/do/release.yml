---
# One release of one stack. roles/stack/tasks/rollout.yml has the part between the probe's start and its end.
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
    - name: Lock the stack, unless the release's first call does
      ansible.builtin.import_tasks: ../lock.yml
      when: not __release_begins_from_facts

    - name: Resolve the stack configuration
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: inputs.yml
      tags: [images, stack]

    - name: Begin and decide
      ansible.builtin.import_role:
        name: monsterstack.swarm.stack
        tasks_from: begin.yml
        rolespec_validate: false
      vars:
        stack_locked: true
      tags: [stack]

    - name: Wait for the lock, log in or supply the images, and decide
      ansible.builtin.include_tasks: stepwise.yml
      when: stack_plan.request.purpose | default('') != 'release'
      tags: [always]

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
            - __stack_running.running | default({}, true) | length > 0
            - __endpoint.probe_possible

        - name: Act, verify and record
          ansible.builtin.import_role:
            name: monsterstack.swarm.stack
            tasks_from: rollout.yml
            rolespec_validate: false  # it would evaluate every input once more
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
      monsterstack.swarm._controller:
        call: container_data.keep
        arguments:
          stack: "{{ __stack }}"
          services: "{{ stack_plan.to_keep }}"
      when: stack_plan.to_keep is defined
      tags: [stack]

    # A failed release has no summary, and its fix is often tried under the same tag.
    - name: Warn of sources that the failed release lacks
      monsterstack.swarm._controller:
        call: release_summary.print_summary
        arguments:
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
