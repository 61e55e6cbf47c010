---
# ansible-playbook playbooks/export_credentials.yml [-e export_file=FILE]: encrypts the credentials directory and the
# env files that git ignores with ansible-vault, as inventory variables. It contacts no host.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml

- name: Export the credentials
  # As a manager, because only hosts have all of the inventory's variables.
  hosts: managers[0]
  gather_facts: false
  vars_files: [vars/common.yml]
  vars:
    preflight_stacks: true
  tasks:
    - name: Write the vault file
      monsterstack.swarm._controller:
        call: credentials_export.store
        arguments:
          folder: "{{ credentials_folder }}"
          # Ansible reads it first, so the inventory's other files override it.
          path: "{{ export_file | default(inventory_dir ~ '/group_vars/all/00-credentials.yml') }}"
          stacks: "{{ lookup('monsterstack.swarm._context', 'located') }}"
          secrets: "{{ dict(__inputs_all.keys() | zip(__inputs_all.values() | map(attribute='secrets'))) }}"
          inventory: "{{ inventory_dir }}"
          replace_env: "{{ replace_env | default(false) | bool }}"
