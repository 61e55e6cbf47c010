---
bugfixes:
  - "``add_backups.yml`` gives the stack ``postgres`` all host keys of an SFTP server, the full path of a relative folder,
    and the regional endpoint of AWS. Otherwise it says at once why PostgreSQL cannot use the repository. To correct an
    earlier setup, run it again with the same repository."
  - "``add_backups.yml`` rejects a new repository at ``s3.amazonaws.com`` without ``AWS_REGION``. Write
    ``s3.REGION.amazonaws.com``."
