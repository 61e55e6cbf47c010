---
minor_changes:
  - >-
    ``monsterstack env merge`` resolves git's conflict in a stack's vault file by the variables' names.
    Other commands name the file and that remedy.
  - >-
    The manual has the steps for a colleague who joins or leaves.
bugfixes:
  - >-
    A clone that had not pulled could bring a replaced value back. Each change now raises the vault
    file's revision, and ``stale-clone`` rejects a file that was not made from the running one.
    Upgrade all controllers together, because ``env set`` of version 2.0 drops the revision.
  - >-
    ``stale-clone`` passes a clone that has the running code in a rebased form. It no longer passes
    one that has only fetched it.
  - >-
    ``env-built`` no longer accepts a build argument that has no value, or no ``ARG`` above the
    bundler's step. It also checks the files that a clone has only in the vault.
breaking_changes:
  - >-
    Where git cannot tell whether a clone has the running code, a terminal asks, and a run without an
    answer is rejected. That applies to a shallow clone, a squash and another clone's uncommitted
    edits. A pipeline passes if it gives ``pipeline_number``.
  - >-
    ``env-built`` rejects a build that takes an ignored env file by ``!.env`` or by its name in
    ``COPY``, while the vault has other values. Pass the values with ``build.args`` instead.
