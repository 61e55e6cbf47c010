---
- name: Name a file of the inventory that cannot be parsed
  hosts: "{{ lookup('monsterstack.swarm._judged_on', preload=false) }}"
  gather_facts: false

- name: Resolve the nodes' connection settings
  hosts: managers:~(managers|workers)$
  become: true
  gather_facts: false
  # The command names this file. A syntax check takes the one of the checkout.
  vars_files: ["{{ lookup('ansible.builtin.env', 'MONSTERSTACK_VARIABLES', default='../../../../playbooks/vars/common.yml') }}"]
  tasks:
    - name: Send the settings to the command
      connection_settings:
        stack: "{{ lookup('monsterstack.swarm._stack_name', 'monsterstack') }}"
        stacks: "{{ stacks | default([]) }}"
        advertised: "{{ swarm_advertise_address | default('') }}"
        python: "{{ ansible_python_interpreter | default(lookup('ansible.builtin.config', 'INTERPRETER_PYTHON')) }}"
        status: >-
          {{ {'ca': __status_ca, 'has_backups': __has_backups, 'has_postgres': __runs_postgres, 'has_updates': __has_updates,
              'ca_file': credentials_folder ~ '/edge_ca.pem'}
             if lookup('ansible.builtin.env', 'MONSTERSTACK_WITH_STATUS') else {} }}
