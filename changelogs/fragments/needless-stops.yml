---
bugfixes:
  - >-
    Edge - a cluster that has only had your own certificates can change to the private CA without ``--new-credentials``.
  - >-
    Releases - an inventory that has lost its list ``stacks`` no longer releases the example application in place of the project's own stacks.
    A project that has its own folder ``stacks`` and wants the example lists it, or names it with ``--stack monsterstack``.
  - >-
    Staging - ``teardown --volumes`` also deletes ``NAME.before.load``, the previous copy of production's data.
  - >-
    Backups - a restore or a load that waits for a running backup says so, instead of showing that backup's steps as its own.
  - >-
    Credentials - a wrong vault password gets a message with the file and the remedy.
