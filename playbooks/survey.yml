---
# Changes nothing: reads the inventory, then every host once, and refuses what cannot work.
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
    - name: Take together what this run means by the stack
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: inputs.yml
      tags: [always]

    - name: Refuse what cannot work, before any host is touched
      ansible.builtin.import_role:
        name: monsterstack.swarm.survey
        tasks_from: inventory.yml
      tags: [always]

# One that answers is not dead: what is on its disk is there.
- name: Look at the machine that is said to be dead
  hosts: "{{ 'managers:workers' if dead | default(false) | bool else 'all:!all' }}"
  become: true
  gather_facts: false
  tasks:
    - name: Look whether it answers
      monsterstack.swarm.host_info:
      register: survey_host
      when: inventory_hostname in (node | default('') | split(',') | map('trim'))
      tags: [always]

    # It is expected not to answer: the plays that follow leave it out.
    - name: Go on without it
      ansible.builtin.meta: clear_host_errors
      tags: [always]

- name: Look at the hosts
  hosts: "managers:workers{{ ':!' ~ node | split(',') | map('trim') | join(':!') if dead | default(false) | bool and node is defined else '' }}"
  become: true
  gather_facts: false
  vars_files: [vars/common.yml]
  roles:
    # What a playbook wishes of it are inputs of the role, given where it imports this one.
    - role: monsterstack.swarm.survey
