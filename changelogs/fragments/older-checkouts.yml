---
minor_changes:
  - A release records its git commit. A deploy from a checkout that lacks that commit warns before it builds.
  - >-
    ``backup.yml``, ``maintenance.yml``, ``restart.yml`` and an engine restart by ``site.yml`` name the services that will stop, and
    ask in a terminal. The command also asks before ``maintenance-page on``, ``volume import`` and
    ``postgres --before-release``. Runs without a terminal go on as before. A script in a terminal needs ``--yes``, or
    ``</dev/null`` with ``ansible-playbook``.
bugfixes:
  - >-
    A run from an older clone or branch no longer ends or weakens the backups, PostgreSQL's repository, the alert receivers, the
    firewall, autolock, security updates, the virtual IP or the edge's certificates and limits. Preflight rejects it with the check
    ``older-checkout``. Deleting a setting still ends it. In a shallow clone, write the value that the message names instead.
  - After the only manager's address has changed, the doctor tests the new address, and no longer advises removing that node.
