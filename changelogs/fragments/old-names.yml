---
removed_features:
  - The names that version 1 deprecated are removed, so each job has one name. The next entries give their replacements.
  - A definition in ``stack.yml`` is rejected. Rename it to ``definition.yml``.
  - The role input ``stack_login`` is removed. Include ``login.yml`` of the role ``registry`` before the role ``stack``.
  - >-
    ``stack_verdict`` has no options ``settle``, ``interval``, ``max_failures`` and ``log_lines``.
    Delete them from your tasks; the defaults apply.
  - >-
    The plugins that ``ansible-doc`` marked ``[INTERNAL]`` are private or removed, so it lists only those that the manual shows.
    Run the playbooks instead, which add preflight and locks.
  - The playbooks ``survey.yml`` and ``command_line.yml`` are removed. Import ``preflight.yml`` and ``options.yml``.
  - The Python library no longer has the import paths of version 1.1. It is internal.
breaking_changes:
  - >-
    Two roles have the names of their playbooks: ``survey`` is ``preflight``, and ``recovery`` is ``recover_quorum``.
    In playbooks of your own, change the prefixes of their inputs and results in the same way, as in ``preflight_lock``.
