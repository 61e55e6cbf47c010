---
# ansible-playbook playbooks/export_credentials.yml [-e export_file=FILE]: encrypts the credentials directory with
# ansible-vault, as inventory variables. It contacts no host.
- name: Read the command line
  ansible.builtin.import_playbook: command_line.yml

- name: Export the credentials
  # As a manager, because only hosts have all of the inventory's variables.
  hosts: managers[0]
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    survey_stacks: true
  tasks:
    - name: Write the vault file
      monsterstack.swarm.credentials_export:
        folder: "{{ credentials_folder }}"
        path: "{{ export_file | default(inventory_dir ~ '/group_vars/all/credentials.yml') }}"
        stacks: "{{ __inputs_stacks }}"
        secrets: "{{ dict(__inputs_all.keys() | zip(__inputs_all.values() | map(attribute='secrets'))) }}"
