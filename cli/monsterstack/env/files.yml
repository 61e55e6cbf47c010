---
- name: Name a file of the inventory that cannot be parsed
  hosts: "{{ lookup('monsterstack.swarm._judged_on', preload=false) }}"
  gather_facts: false

- name: List or change the env files
  # As a manager, because only hosts have all of the inventory's variables.
  hosts: managers[0]
  gather_facts: false
  tasks:
    - name: Respond to the command's request
      monsterstack.swarm._controller:
        call: env_files.respond
