---
- name: Reject a pipeline that a newer one has overtaken
  monsterstack.swarm.stack_release:
    stack: "{{ stack_name }}"
    state: admitted
    pipeline: "{{ stack_pipeline }}"
  when: stack_pipeline | int > 0 and not stack_force

# Each part is entered only where the plan says that something is to be done.
- name: Render, validate, plan and lint
  ansible.builtin.import_tasks: plan.yml

- name: Begin with the stack's own tasks
  ansible.builtin.include_tasks: hook.yml
  vars:
    __stack_hook: before
  when: stack_hooks.before is defined and stack_plan.deploy_needed and not ansible_check_mode

# A run may make several releases.
- name: Forget the verdict of the release before
  ansible.builtin.set_fact:
    stack_result: {}
  when: stack_hooks.after is defined

- name: Release it
  block:
    - name: Deploy
      ansible.builtin.include_tasks: deploy.yml
      when: __stack_changes

    - name: Wait for the truth
      ansible.builtin.import_tasks: verdict.yml

    - name: Ask as a visitor does
      ansible.builtin.include_tasks: smoke.yml
      when: __stack_smokes and __stack_converged

    - name: Write it down
      ansible.builtin.include_tasks: record.yml
      when: stack_plan.deploy_needed and not ansible_check_mode

    # Also when there was nothing to deploy: an older pipeline would still bring other files.
    - name: Store the pipeline's number
      monsterstack.swarm.stack_release:
        stack: "{{ stack_name }}"
        state: marked
        pipeline: "{{ stack_pipeline }}"
      register: __stack_marked
      until: __stack_marked is success or __stack_marked.msg | default('') is not search(__stack_passes)
      retries: "{{ __stack_tries }}"
      delay: "{{ __stack_pause }}"
      when: stack_pipeline | int > 0 and (ansible_check_mode or __stack_good)

    - name: Go back if it is bad, and say so
      ansible.builtin.include_tasks: restore.yml
      when: not __stack_good and not ansible_check_mode

    # By what is there, not by what this run did: an interrupted one leaves it to the next.
    - name: Remove what the old release used
      ansible.builtin.include_tasks: clean.yml
      when: (not ansible_check_mode) if stack_plan.deploy_needed else __stack_secrets_old | length > 0
  always:
    - name: End with the stack's own tasks
      ansible.builtin.include_tasks: hook.yml
      vars:
        __stack_hook: after
      when: stack_hooks.after is defined and stack_plan.deploy_needed and not ansible_check_mode

- name: Say what is not well beside the release
  ansible.builtin.import_tasks: beside.yml
