---
# ansible-playbook playbooks/add_staging.yml -e new_domain=staging.example.com [-e stack=shop] [-e new_stack=NAME]: adds an
# instance of the stack with its own host and its own values. It contacts no host.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_reads_stack: true

- name: Add the staging instance
  # As a manager, because only hosts have all of the inventory's variables.
  hosts: managers[0]
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Write its entry and its values
      monsterstack.swarm._controller:
        call: project_additions.add_staging
        arguments:
          name: "{{ new_stack | default(omit) }}"
          public: "{{ public if 'public' in hostvars.localhost.preflight_command_line.typed else omit }}"
          domain: "{{ new_domain | default(omit) }}"
