---
minor_changes:
  - "``monsterstack status``, ``releases`` and ``logs`` usually need no playbook, and respond sooner. Nodes keep compiled code
    for them in ``/var/cache/monsterstack-swarm/commands``, which you can delete at any time."
  - Runs that change a cluster log in to its nodes while preflight reads the stack.
