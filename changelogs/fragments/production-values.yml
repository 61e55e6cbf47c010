---
breaking_changes:
  - >-
    ``env`` changes only the vault, so a live key never replaces the test key in a laptop's ``.env``.
    Its first change creates the vault file, and a vault password if the project has none. Give
    colleagues and pipelines that password.
  - >-
    A release asks once whether production gets an edit of an env file that the vault has, and is
    rejected without an answer (``env-vault``), so a replaced key cannot stay live unnoticed. Run
    ``monsterstack env import`` or ``monsterstack env ignore`` once.
  - >-
    A preview or another instance without a vault file gets values of its own, by the rules of
    ``add-staging``, so its migration cannot reach production's database. The rule ``env-shared`` is
    gone, and a running instance is rejected before its values change. To keep them, add
    ``shared: [.env]``, with the file's path from the project's folder, to its entry in ``stacks``.
  - >-
    ``staging-equal`` is an error for every instance, and ``staging-shared`` also rejects a new
    read-only mount, so no instance gets a secret, volume or folder of production. List what is
    intended under ``shared`` in its entry in ``stacks``.
  - >-
    A first release is rejected if a public service's signing key or administrator's password is
    empty, an example's or a placeholder (``secret-public``), so nobody can log in with it. ``init``
    generates those that come from an env file. Run ``monsterstack env set NAME``. An offline lint
    cannot tell that a stack runs, so add ``-e skip_checks=secret-public`` to an older ``ci/lint``.
minor_changes:
  - >-
    ``init`` and ``add`` copy production's values into the vault, so a clone needs no ``.env``.
  - >-
    ``deploy --values-only``, which ``env`` prints, gives the running release new variables and
    secrets, without the working tree's edits or code that was rolled back.
bugfixes:
  - The release after ``env unset`` is no longer rejected as ``env-lost``.
