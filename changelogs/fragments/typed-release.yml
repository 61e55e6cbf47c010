---
minor_changes:
  - The playbooks pass a stack's configuration to the role ``stack`` as one value, and read a plain stack file less often.
    Extra variables and the ``vars`` of ``import_playbook`` still override a ``stack_*`` input that the playbooks compute;
    ``set_fact`` and ``include_vars`` no longer do. The role itself takes its inputs as before.
