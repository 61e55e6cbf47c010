---
# ansible-playbook playbooks/lint.yml [-e stack=name] [-e offline=true] [-e report=FILE]: what in the stack will hurt on
# this cluster, or on the one that the inventory describes. Changes nothing.
- name: Check and look before anything is touched
  ansible.builtin.import_playbook: survey.yml
  vars:
    survey_credentials: true
    survey_cluster: "{{ not offline | default(true) | bool }}"
    survey_lint: true  # what the preflight would refuse is a finding among others here
    # Without the key of a cluster: the hosts may not be there yet, and the names of secrets could not be compared.
    survey_offline: "{{ offline | default(secret_key is undefined and [__credentials_folder, __credentials_earlier]
      | map('regex_replace', '$', '/secret_key') | select('file') | length == 0) | bool }}"

- name: Lint the stack on the cluster
  hosts: "{{ 'swarm_primary' if 'swarm_primary' in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  check_mode: true
  vars_files: [vars/common.yml]
  module_defaults:
    # A dry run logs nobody in, and this manager may not have been logged in yet.
    monsterstack.swarm.image_info: {logins: "{{ __registries.logins }}"}
  tasks:
    - name: Read what runs now
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: running.yml

    # Skipped in check mode: for the registry's name.
    - name: Log in at the registry
      ansible.builtin.import_role:
        name: monsterstack.swarm.registry
        tasks_from: login.yml
      vars:
        registry_credentials_dir: "{{ credentials_folder }}"
        registry_secret_key: "{{ __secret_key }}"
        registry_manager: "{{ inventory_hostname }}"
        registry_nodes: "{{ __managers }}"

    - name: Lint
      ansible.builtin.import_role:
        name: monsterstack.swarm.stack
        tasks_from: plan.yml
      vars:
        stack_name: "{{ __stack }}"
        stack_template: "{{ __stack_template }}"
        stack_document: "{{ __plain_stack.document | default({}) }}"
        stack_configs: "{{ __plain_stack.configs | default({}) }}"
        stack_settings: "{{ __inputs.settings }}"
        stack_images: "{{ __inputs.known | combine(__inputs.build | monsterstack.swarm.wanted_images(
          upstream=__inputs.upstream, known=__inputs.known, registry=registry_host ~ ':' ~ registry_port,
          tag=__inputs.tag, sources=__stack_folder ~ '/../..') | monsterstack.swarm.image_references([])) }}"
        stack_release_tag: "{{ __inputs.tag }}"
        stack_cluster: "{{ __stack_cluster }}"
        stack_secrets: "{{ __stack_secrets }}"
        stack_secrets_kept: "{{ __stack_kept }}"
        stack_host_info: "{{ survey_host }}"
        stack_running: "{{ __stack_running }}"
        stack_secret_key: "{{ __secret_key }}"
        stack_before: "{{ __inputs.before }}"
        stack_lint: true
        stack_lint_report: "{{ [__here, report | default('artifacts/lint.json') | expanduser] | path_join }}"
        stack_lint_rules: "{{ __inputs.lint }}"

- name: Lint the stack where there is no cluster to ask
  # In the name of a host, since only those know where the credentials are; none is asked.
  hosts: "{{ 'all:!all' if 'swarm_primary' in groups else 'managers[0]' }}"
  gather_facts: false
  check_mode: true  # so that no lookup makes a password
  vars_files: [vars/common.yml]
  tasks:
    - name: Lint
      monsterstack.swarm.stack_lint:
        inventory: true
        stack: "{{ __stack }}"
        compose: "{{ __compose_draft }}"
        pins: "{{ __pins }}"
        strict: "{{ __inputs.lint.strict | default(false) }}"
        ignore: "{{ __inputs.lint.ignore | default({}) }}"
        report: "{{ [__here, report | default('artifacts/lint.json') | expanduser] | path_join }}"
        fail: "{{ not __force }}"
