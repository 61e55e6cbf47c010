---
minor_changes:
  - >-
    Notifications - a release's message names its commit, subject and author, and a rollback the commit that it returns to.
    The webhook and ``result.json`` have them under ``source``.
  - >-
    Notifications - the nodes report a failed or missed scheduled job, a disk that is nearly full, and a certificate that
    is about to expire. Run ``monsterstack apply`` to update the nodes.
  - Notifications - a good release of the edge that changes only its certificates sends no message.
  - >-
    Backups - a long backup, drill or restore prints its volume, step and size, and ``journalctl -t swarm-backup`` has them
    too. Run ``monsterstack apply`` to update the nodes.
