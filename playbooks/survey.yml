---
# Reads the inventory, then every host once, and refuses what cannot work. Without inputs it changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: command_line.yml
  vars:
    survey_reads_stack: true

- name: Check the inventory
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: ["{{ lookup('monsterstack.swarm.common_vars') }}"]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  tasks:
    - name: Refuse what cannot work, before any host is touched
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: controller.yml
      tags: [always]

# One that answers is not dead: what is on its disk is there.
- name: Look at the machine that is said to be dead
  hosts: "{{ 'managers:workers' if dead | default(false) | bool else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Look whether it answers
      ansible.builtin.include_role:
        name: monsterstack.swarm.survey
        tasks_from: dead.yml
        apply:
          tags: [always]
      tags: [always]

# What a playbook wishes of these plays are inputs of the role, given where it imports this one.
- name: Look at the hosts
  hosts: "managers:workers{{ ':!' ~ node | split(',') | map('trim') | join(':!') if dead | default(false) | bool and node is defined else '' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Look at each host once, refuse what cannot work, and plan the rest
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        rolespec_validate: false  # it would be a task of each host; command_line.yml has judged the inputs
      tags: [always]

- name: The same where engines are stopped, or managers wait for their key
  # --syntax-check and --list-tasks have no hostvars.
  hosts: "{{ lookup('ansible.builtin.vars', '__seen') | map(attribute='inventory_hostname')
    if hostvars is defined and 'swarm_primary' not in groups and lookup('ansible.builtin.vars', '__asleep') else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Wake them first
      ansible.builtin.include_role:
        name: monsterstack.swarm.survey
        tasks_from: wake.yml
        apply:
          tags: [always]
      tags: [always]
