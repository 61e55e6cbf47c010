---
minor_changes:
  - The playbooks pass a stack's configuration to the role ``stack`` as one value, and read a plain stack file less often.
