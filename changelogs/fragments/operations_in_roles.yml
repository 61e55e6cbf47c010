---
minor_changes:
  - guard - ``guard_work`` and ``guard_prepare`` may name a role, as ``{name, tasks_from}``.
  - stack - ``tasks_from`` stops, starts, restarts, spreads and removes a stack, also in playbooks of your own.
  - command line - ``-e stack_name`` and other inputs that say what is worked on are refused. ``-e stack`` names a stack.
  - command line - ``of_all_stacks`` in ``playbooks/vars/words.yml`` names the playbooks that need no ``-e stack``.
  - swarm - ``tasks_from`` removes a node and replaces the swarm's CA.
  - recovery - gives the cluster's lock back, unless ``recovery_keep_lock`` is true.
  - archive - new role. It makes and restores the archives of ``backup.yml`` and ``restore.yml``.
  - release - new input ``release_do``. ``lint.yml`` and ``adopt.yml`` give the role ``stack`` the inputs of a release.
