---
# One step before the services change: a job, services that others wait for, or new services beside a global
# one that changes. Nobody may start a job again by accident, so it is removed when it has ended.
- name: Before | Copy the data of containers into volumes
  ansible.builtin.include_tasks: keep_data.yml
  when: stack_plan.work.prepare.keeps_before == __stack_step.number

- name: Before | Copy the data of the service that a database replaces
  ansible.builtin.include_tasks: database_move.yml
  when: __stack_database is truthy and __stack_database.before == __stack_step.number

# An interrupted run may have left the job, or it was a service so far, which Swarm cannot turn into a job.
- name: Before | Remove the previous job once it has ended
  monsterstack.swarm._job_absent:
    stack: "{{ stack_plan.work.stack }}"
    service: "{{ __stack_step.services[0] }}"
  when: __stack_step.replaces

- name: Before | Run one step
  block:
    - name: Before | Run the step's services
      block:
        - name: Before | Replace images that were set by hand
          monsterstack.swarm._stack_release:
            stack: "{{ stack_plan.work.stack }}"
            state: labelled
            services: "{{ stack_plan.work.deploy.relabelled | select('in', __stack_step.services) | list }}"
          when: stack_plan.work.deploy.relabelled | select('in', __stack_step.services) | list | length > 0

        - name: Before | Deploy the services that start first
          ansible.builtin.import_tasks: deploy_text.yml
          vars:
            __stack_what: Start {{ __stack_step.services | join(', ') }}
            __stack_text: "{{ __stack_step.text }}"
            __stack_staged: "{{ __stack_step.file }}"
          when: __stack_step.text | length > 0

        - name: Before | Wait for the services that start first
          monsterstack.swarm.stack_verdict:
            stack: "{{ stack_plan.work.stack }}"
            services: "{{ __stack_step.services }}"
            timeout: "{{ stack_plan.request.timeout or __stack_step.seconds }}"
            patience: "{{ stack_patience }}"
            before: "{{ {} if __stack_step.job else stack_plan.request.state.versions }}"
            logs: "{{ __stack_step.job }}"
            fail: "{{ not __stack_step.optional | default(false) }}"
          register: __stack_step_result

        - name: Before | Print its result and log
          monsterstack.swarm.say:
            lines: "{{ __stack_step_result.report }}"
            detail: "{{ __stack_step_result.verdict == 'converged' }}"

        - name: Before | Wait until the edge has read the new routes
          ansible.builtin.wait_for:
            timeout: "{{ __stack_step.pause }}"
          when: __stack_step.pause is defined

        - name: Before | Keep its verdict for the outcome
          ansible.builtin.set_fact:
            stack_plan: "{{ stack_plan | combine({'early': __stack_step_result.services | default({}), 'passed_step': __stack_step.number}, recursive=true) }}"
      always:
        # Before a rollback: a job that has timed out is still at work.
        - name: Before | Remove the job, and write the stack file after the last step
          monsterstack.swarm._release_plan:
            step: ended
            number: "{{ __stack_step.number }}"
  rescue:
    - name: Before | Decide the outcome
      monsterstack.swarm._release_finish:
        after: step
        results:
          step: "{{ __stack_step }}"
          failure: "{{ ansible_failed_result }}"
          early: "{{ stack_plan.early | default({}) }}"
      register: stack_record

    - name: Before | Roll back what has changed, and fail the release
      ansible.builtin.include_tasks: failure.yml
