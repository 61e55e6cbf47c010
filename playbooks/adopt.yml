---
# ansible-playbook playbooks/adopt.yml -e stack=shop: takes over a stack that runs already, deployed by hand or by
# another tool. Compares its stack file with what runs, and records that as a release. No task restarts.
- name: Check and look before anything is touched
  ansible.builtin.import_playbook: survey.yml
  vars:
    survey_operation: adopt
    survey_cluster: true
    survey_credentials: true

- name: Look at the engines that somebody else set up
  hosts: managers:workers
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    docker_engine_host: "{{ survey_host }}"
  tasks:
    - name: Install what reads stack files, and what deploys them
      ansible.builtin.import_role:
        name: monsterstack.swarm.docker_engine
        tasks_from: install.yml
      when: not survey_host.python_libraries.values() | min

    - name: Find those that get other settings
      ansible.builtin.import_role:
        name: monsterstack.swarm.docker_engine
        tasks_from: changes.yml
      vars:
        docker_engine_kept_group: other_settings

- name: Engines that somebody else set up
  hosts: "{{ 'other_settings[0]' if 'other_settings' in groups else 'all:!all' }}"
  gather_facts: false
  tasks:
    - name: Name them
      ansible.builtin.import_tasks: tasks/other_settings.yml

- name: Take the stack over
  hosts: swarm_primary
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    stack_name: "{{ __stack }}"
    stack_document: "{{ __plain_stack.document }}"
    stack_configs: "{{ __plain_stack.configs }}"
    stack_settings: "{{ __inputs.settings }}"
    stack_images: "{{ __inputs.images | combine(__inputs.known) }}"
    stack_built: "{{ __inputs.build | list }}"
    stack_release_tag: "{{ __inputs.tag }}"
    stack_tag_from: "{{ __inputs.tag_from }}"
    stack_secrets: "{{ __stack_secrets }}"
    stack_secrets_kept: "{{ __stack_kept }}"
    stack_secret_key: "{{ __secret_key }}"
    stack_host_info: "{{ survey_host }}"
    stack_running: "{{ __stack_running }}"
    stack_force: "{{ __force }}"
  roles:
    - role: monsterstack.swarm.guard
      guard_stack: "{{ __stack }}"
      guard_lock_wait: "{{ __lock_wait }}"
      guard_work: "{{ playbook_dir }}/tasks/adopt.yml"
