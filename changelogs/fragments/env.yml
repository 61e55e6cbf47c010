---
minor_changes:
  - The commands ``monsterstack env list``, ``set``, ``unset`` and ``edit`` change the values that releases read, in the vault or on the disk,
    for a stack or its staging.
  - The lint compares an instance with the stack that it is made from, as both would run. The rule ``staging-equal`` reports equal secrets,
    outside addresses and ignored files, and shared networks. It rejects the instances that ``add-staging`` now creates, and warns for
    earlier ones. List what is intended under ``shared`` in the instance's entry of ``stacks``.
  - "``export-credentials`` also encrypts ignored files that a service mounts, such as ``.env.production``, and releases then read those copies.
    It names the other ignored files that a clone needs. ``add-staging`` gives staging its own copies; run it again for an earlier instance."
bugfixes:
  - A release whose env file on the disk differs from the vault's copy now names the variables in its last lines, also when nothing else
    changes. In a terminal it asks which copy to use; ``--yes`` keeps the vault's.
  - "``add-staging`` no longer copies variables such as ``DBHOST``, ``SMTP_PW`` or a URL with a login in ``IMAGE_STORE_URL``."
  - Vault files are read and written correctly while Ansible's ``verbosity`` or ``debug`` is set.
