---
minor_changes:
  - "``monsterstack env set --deploy`` stores a value and releases it in one run. A value that cannot be released stays saved."
  - A release, a rollback, ``scale`` and ``restart`` gather only the facts that they read, and a manager inspects only the images that the release needs.
  - The ``env`` commands open the vault without starting ``ansible-vault``.
  - Services that share a build context have it read once. With 20 such services, a release ran git over a thousand times.
  - "``scale`` needs one call for its update, without ``docker_stack``."
bugfixes:
  - >-
    ``scale`` changes only the replicas of the running release. It used to release every edit of the stack's files and values,
    even one that a rollback had undone. A stack with a template is still rendered again.
  - >-
    The next deploy no longer undoes a ``scale`` from an older clone, or one that a rollback from such a clone has followed.
    A release now records its configured counts, so a deploy that only writes the scaled count into the stack file is a release too.
