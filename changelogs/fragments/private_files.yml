---
security_fixes:
  - An archive that is built in a clone no longer holds ``inventory/mine`` or folders named ``credentials`` or ``backups``.
