---
minor_changes:
  - A rollback's summary names the release that it restored.
  - In ``status.yml``, the column ``RELEASE`` is called ``TAG``, and a task's name includes its stack where it would be ambiguous.
  - The error for a misplaced key in a stack file names the section where the key belongs.
bugfixes:
  - A command in a warning includes the run's inventory and stack, so that it is safe to paste.
