---
minor_changes:
  - With ``backup_all`` in definition.yml, an archive takes all local volumes of the stack. ``init`` sets it for a Compose file.
  - A volume without a ``before`` command is archived again if it changed during the copy, and gets a warning if it keeps changing.
