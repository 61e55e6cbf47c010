---
minor_changes:
  - Three pages of the manual have new names, and the old ones redirect. ``looking.md`` is ``status-and-doctor.md``,
    ``stack-file.md`` is ``definition.md``, and ``command-line.md`` is ``playbooks.md``.
