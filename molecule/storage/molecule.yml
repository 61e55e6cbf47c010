---
# Data: the guard of releases, moving volumes, NFS and GlusterFS, scheduled backups and restores.
scenario:
  test_sequence: [destroy, syntax, create, converge, verify, destroy]
