---
major_changes:
  - >-
    A new site from ``init``, ``add`` or ``add-staging`` is private, and strangers get the 503 page. ``monsterstack link``
    lets a browser in, and ``private_allow`` lets addresses pass. ``monsterstack open`` repeats the checks, and opens the
    site. A later rollback keeps the secrets with which it opened. Running sites do not change.
breaking_changes:
  - >-
    A script that runs ``init``, ``add`` or ``add-staging`` and expects a public site must add ``--public``, or run
    ``monsterstack open`` after the release. An installer or a seeded password is then never public by accident.
security_fixes:
  - >-
    The part of a quoted value in ``.env`` that follows a ``$`` was listed as an unset variable, in the masked result of
    ``lint --render`` and in the release's record. If you have shared such a file, replace that secret.
