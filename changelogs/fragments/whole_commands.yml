---
bugfixes:
  - >-
    messages - the advised commands for maintenance.yml, node_remove.yml, node_replace.yml, recover_quorum.yml and rollback.yml have the
    inventory and the stack of the run. Typed as they stood, they were about the default inventory.
