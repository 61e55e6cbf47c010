---
minor_changes:
  - >-
    ``deploy``, ``rollback``, ``restart`` and ``scale`` take ``--no-watch`` (``-e watch=false``), and then end when the
    site is live and its checks have passed. The manager finishes a release's watch, corrects the record after a failure,
    and notifies the receivers. ``stack_verdict`` has the option ``watch``, and the role ``stack`` has ``stack_watch``.
  - >-
    Nodes remove old images and prune the registry after a release has ended. Runs wait for that clean-up's lock.
    ``flock /run/monsterstack-background true`` on a node waits for its end. The next release and the receivers report a
    failure.
  - A short build sends less progress, and no longer lasts at least one second.
