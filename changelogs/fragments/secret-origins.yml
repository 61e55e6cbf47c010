---
minor_changes:
  - The rule ``secret-known`` judges a secret by its origin. It lists each secret that is empty, a placeholder, an example's or in git,
    also in a command or under Compose's ``secrets``, with one ``monsterstack env set`` for all. ``accepted_secrets`` in
    ``definition.yml`` takes a name off the list. A failed release repeats the list beside the task's log.
  - The password of a database without a public port gets no warning.
  - "``init`` and ``add`` also replace the signing keys that git has. If a Compose file spells a secret out, the override file now takes
    it from the vault."
bugfixes:
  - A signing key in a tracked env file reached production without a warning, because the vault had a copy of that file.
  - "A line such as ``SECRET_KEY= # a comment`` passed, with the comment as the key."
  - "``init`` advised ``apply`` although the database could not start with its empty password. The rule ``secret-public`` now rejects
    such a first release. If the database's volume has imported data, list the variable under ``accepted_secrets``."
