---
security_fixes:
  - images - files that ``.dockerignore`` leaves out are no longer sent to the manager that builds.
bugfixes:
  - images - the log of a failed build names the service.
  - A misspelt key below ``build`` in a stack file is refused. It was dropped.
  - A misspelt ``backup_recipients`` in the inventory is refused. The backup was made without these recipients.
