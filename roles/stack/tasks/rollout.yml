---
# A release after its plan. `stack_plan.work` is its ReleasePlan and `stack_record.outcome` its ReleaseOutcome:
# module_utils/release decides, and an ordinary release enters none of the includes.
- name: Release the stack
  block:
    - name: Inspect the nodes, run the hook and the jobs
      ansible.builtin.include_tasks: prepare.yml
      when: stack_plan.work.prepare.prepares

    # Swarm takes a stack service by service: a failure in between leaves a mix of two releases, which is rolled back.
    - name: Deploy
      block:
        - name: Remove what Swarm cannot update in place
          ansible.builtin.include_tasks: clear.yml
          when: stack_plan.work.deploy.clears

        - name: Update the services
          monsterstack.swarm._release_act:
          register: __stack_deployed
          when: stack_plan.work.deploy.in_place

        - name: Create the stack, or change its structure
          ansible.builtin.include_tasks: deploy.yml
          when: stack_plan.work.deploys and not stack_plan.work.deploy.in_place

        - name: Reopen the site after a database's move, once it responds
          monsterstack.swarm._database_reopen:
            call: reopen
            arguments:
              stack: "{{ stack_plan.work.stack }}"
              services: "{{ stack_plan.work.verify.services | reject('in', stack_plan.ill) }}"
              before: "{{ stack_plan.request.state.versions }}"
              patience: "{{ stack_patience }}"
          when: __stack_database is truthy
      rescue:
        - name: Fail a release whose job or early service has failed
          ansible.builtin.include_tasks: failed_step.yml
          vars:
            __stack_step: "{{ stack_plan.work.prepare.steps[__stack_deployed.failed_step] }}"
          when: ansible_failed_result.failed_step is defined

        # Any other error is left to the outcome.
        - name: Fail a release that has changed no service
          monsterstack.swarm.say:
            refuse: true
            lines: "{{ ansible_failed_result.msg }}"
          when: ansible_failed_result.is_unstaged | default(false)

    - name: Watch the canary
      monsterstack.swarm._availability_probe:
        state: watched
        probe: "{{ stack_canary.probe }}"
        version: "{{ stack_plan.work.tag }}"
        seconds: "{{ stack_canary.seconds }}"
        timeout: "{{ stack_plan.work.verify.canary_timeout }}"
      register: __stack_watched
      when: stack_plan.work.verify.canary_timeout > 0 and __stack_deployed is not failed

    - name: Wait for the services to converge
      monsterstack.swarm.stack_verdict:
        stack: "{{ stack_plan.work.stack }}"
        services: "{{ stack_plan.work.verify.services }}"
        timeout: "{{ 0 if __stack_aborted else stack_plan.work.verify.timeout }}"
        patience: "{{ stack_patience }}"
        watch: "{{ stack_plan.work.verify.watches }}"
        ill_before: "{{ stack_plan.ill | list }}"
        before: "{{ stack_plan.request.state.versions }}"
        settled: "{{ stack_plan.settled or {} }}"
        routes: "{{ __stack_routes if stack_plan.work.verify.requests_routes and not __stack_aborted else omit }}"
        fail: false
      vars:
        __stack_routes:
          changed: "{{ stack_plan.work.verify.changed }}"
          before: "{{ stack_plan.recorded_routes or stack_plan.routes_before | default([]) }}"
          is_return: "{{ stack_plan.request.config.recorded > 0 }}"
          is_first: "{{ stack_plan.work.current is none }}"
          ports: "{{ stack_plan.work.verify.laptop_ports }}"
          accepts_debug_page: "{{ 'route-debugger' in stack_plan.request.config.lint_rules.ignore | default([], true) }}"
          ca: "{{ lookup('monsterstack.swarm._edge_trust') }}"
      register: stack_result

    # Before the record: a release that responds wrongly must not become the target of a rollback.
    - name: Check the responses
      ansible.builtin.import_tasks: smoke.yml
      when:
        - stack_plan.work.verify.smoke | length > 0 and stack_result.verdict == 'converged' and not __stack_aborted
        - "'fails_release' not in stack_result.routes | default([]) | map(attribute='effect')"

    - name: Record the release
      monsterstack.swarm._release_finish:
        results:
          deployment: "{{ __stack_deployed }}"
          canary: "{{ __stack_watched }}"
          convergence: "{{ stack_result }}"
          smoke: "{{ __stack_smoked }}"
          early: "{{ stack_plan.early | default(__stack_deployed.early) | default({}) }}"
      register: stack_record

    - name: Roll back, or complete the release
      ansible.builtin.include_tasks: follow_up.yml
      when: stack_record.next | length > 0
  # A rejection after the nodes' inspection replaces `stack_plan` with its failure, and leaves nothing to end.
  always:
    - name: Leave each database with the password of its service
      ansible.builtin.include_tasks: passwords.yml
      vars:
        __stack_password_step: ended
      when: stack_plan.passwords is defined and stack_plan.work.deploys

    # A task loses a config with its mount point, and a failed release may have left that task in place.
    - name: Give the deleted files of mounted folders back to the old tasks
      monsterstack.swarm._stack:
        call: start_workers
        arguments:
          stack: "{{ stack_plan.work.stack }}"
          tasks: "{{ stack_plan.work.prepare.mount_points.tasks }}"
      when:
        - __stack_unmounted | default({}) is changed
        - stack_plan is not failed and stack_plan.work.prepare.mount_points.tasks | length > 0
        - stack_record.outcome.verdict | default('') != 'converged'

    - name: End the move of a database
      ansible.builtin.include_tasks: database_end.yml
      when:
        - stack_plan is not failed
        - __stack_database is truthy or stack_plan.request.config.has_move_page

    - name: Run the hook after the release
      ansible.builtin.include_tasks: hook.yml
      vars:
        __stack_hook: after
      when: stack_plan is not failed and stack_plan.work.hooks.after is defined and __stack_begun
