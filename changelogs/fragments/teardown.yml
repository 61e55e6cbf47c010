---
minor_changes:
  - Several stacks - in ``site.yml``, a stack no longer waits for another's jobs. ``docs/multiple-stacks.md`` has the exceptions.
  - Teardown - one call removes a node's volumes, rendered files and images, with the new options ``folder`` and ``images`` of ``stack_absent``.
