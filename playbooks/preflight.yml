---
# Reads the inventory, then every host once, and refuses what cannot work. Without inputs it changes nothing.
- name: Read the command line
  ansible.builtin.import_playbook: options.yml
  vars:
    preflight_reads_stack: true

# On the controller, with the variables of the first node: the controller itself is in no group of the inventory.
# A regular expression selects the workers, because Ansible warns of a plain name that the inventory lacks.
- name: Check the inventory
  hosts: managers:~(managers|workers)$
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Validate the inventory before any host is contacted
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        tasks_from: controller.yml
        rolespec_validate: false  # it would be a task of each host; options.yml has validated the inputs
      tags: [always]

# One that answers is not dead: what is on its disk is there.
- name: Check the node that is declared dead
  hosts: "{{ 'managers:~(managers|workers)$' if dead | default(false) | bool else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Check whether the node responds
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: dead.yml
        apply:
          tags: [always]
      tags: [always]

# What a playbook wishes of these plays are inputs of the role, given where it imports this one.
- name: Gather facts and plan the run
  hosts: "managers:~(managers|workers)${{ ':!' ~ node | split(',') | map('trim') | join(':!') if dead | default(false) | bool and node is defined else '' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Gather facts, validate the hosts and plan the run
      ansible.builtin.import_role:
        name: monsterstack.swarm.preflight
        rolespec_validate: false
      tags: [always]

- name: Start stopped engines and unlock managers
  hosts: "{{ 'to_wake' if 'to_wake' in groups and 'swarm_primary' not in groups else 'all:!all' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  tasks:
    - name: Start and unlock the engines
      ansible.builtin.include_role:
        name: monsterstack.swarm.preflight
        tasks_from: wake.yml
        apply:
          tags: [always]
      tags: [always]
