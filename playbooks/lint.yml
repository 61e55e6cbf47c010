---
# ansible-playbook playbooks/lint.yml [-e stack=name] [-e offline=true] [-e report=FILE] [-e render=FILE]: what in the
# stack will hurt on this cluster, or on the one that the inventory describes. Changes nothing.
- name: Run preflight
  ansible.builtin.import_playbook: preflight.yml
  vars:
    preflight_skip_unreachable: true
    preflight_credentials: true
    preflight_cluster: "{{ not offline | default(true) | bool }}"
    preflight_lint: true  # what the preflight would refuse is a finding among others here
    # Without the key of a cluster: the hosts may not be there yet, and the names of secrets could not be compared.
    preflight_offline: "{{ offline | default(secret_key is undefined and (__run.folders.stored_credentials ~ '/secret_key') is not file) | bool }}"

- name: Lint the stack on the cluster
  ansible.builtin.import_playbook: release.yml
  vars:
    release_do: lint

- name: Lint the stack without a cluster
  # In the name of a host, since only those know where the credentials are; none is asked.
  hosts: "{{ 'all:!all' if 'swarm_primary' in groups else 'managers[0]' }}"
  gather_facts: false
  check_mode: true  # so that no lookup makes a password
  vars_files: [vars/common.yml]
  tasks:
    - name: Write the stack file that would be deployed
      monsterstack.swarm._controller:
        call: stack_render.write
        arguments:
          path: "{{ render }}"
          folder: "{{ __inputs.folder }}"
          draft: "{{ __compose_draft }}"
          inputs: "{{ __inputs }}"
          pins: "{{ __cluster.pins }}"
          registry: "{{ __run.image_prefix }}"
          supplied: "{{ __plain_stack.supplied | default({}) }}"
          show_secrets: "{{ render_secrets | default(false) }}"
      when: render is defined

    - name: Lint
      monsterstack.swarm._controller:
        call: stack_lint.check
        arguments:
          stack: "{{ __stack }}"
          compose: "{{ __compose_draft }}"
          pins: "{{ __cluster.pins }}"
          jobs: "{{ __inputs.before }}"
          volumes: "{{ __inputs.volumes }}"
          strict: "{{ __inputs.lint.strict | default(false) }}"
          errors: "{{ __inputs.lint.errors | default([]) }}"
          ignore: "{{ __inputs.lint.ignore | default({}) }}"
          remarks: "{{ __inputs.remarks | default([]) }}"
          report: "{{ __run.lint_report }}"
          force: "{{ __force }}"
