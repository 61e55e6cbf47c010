---
- name: Merge the vault files
  # The command passes no inventory, because Ansible cannot read one with a conflict.
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Respond to the command's request
      monsterstack.swarm._controller:
        call: env_files.respond
