---
bugfixes:
  - >-
    Edge - a cluster that has only had your own certificates can change to the private CA without ``--new-credentials``.
  - >-
    Releases - an inventory that has lost its list ``stacks`` no longer releases the example application beside the project's stacks.
  - >-
    Staging - ``teardown --volumes`` also deletes ``NAME.before.load``, the previous copy of production's data.
  - >-
    Backups - a restore or a load that waits for a running backup says so, instead of showing that backup's steps as its own.
