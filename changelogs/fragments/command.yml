---
major_changes:
  - The Python package ``monsterstack`` installs the collection, Ansible and a command with a subcommand for each playbook,
    such as ``monsterstack deploy --tag 2.0``. It has help and shell completion, and asks before destructive runs.
