---
- name: Plan a release without deploying it
  check_mode: true
  block:
    - name: Read what runs now
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: running.yml

    # Skipped in check mode: for the registry's name.
    - name: Log in at the registry
      ansible.builtin.import_role:
        name: monsterstack.swarm.registry
        tasks_from: login.yml

    - name: Lint
      ansible.builtin.import_role:
        name: monsterstack.swarm.stack
        tasks_from: plan.yml
      vars:
        stack_built: "{{ __inputs.build | select('in', __inputs.unknown) if __release_builds else [] }}"
        stack_lint: true
        stack_lint_report: "{{ __run.lint_report }}"
  always:
    - name: Write the stack file that would be deployed
      monsterstack.swarm._controller:
        call: stack_render.write
        arguments:
          path: "{{ render }}"
          folder: "{{ __inputs.folder }}"
          text: "{{ stack_plan.text }}"
          inputs: "{{ __inputs }}"
          supplied: "{{ __plain_stack.supplied | default({}) }}"
          show_secrets: "{{ render_secrets | default(false) }}"
      when: render is defined and (stack_plan | default({})).text is defined
