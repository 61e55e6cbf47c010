---
breaking_changes:
  - >-
    Data outside volumes - the label ``monsterstack.swarm.disposable`` on ``/``, or on a folder of the code or the system, no longer
    covers a database, and ``*`` in it no longer matches ``/``. If a release is rejected for that, keep the data or add the printed paths.
    Replace a label such as ``/app`` that an earlier message proposed, because it still covers uploads.
bugfixes:
  - >-
    Data outside volumes - a release deleted databases below ``node_modules``, ``.next`` or a cache without a finding, and no backup had them.
    The same held for uploads there, and for uploads whose names looked like logs or caches. Run ``monsterstack apply`` to update the backups.
  - Data outside volumes - a rejection proposes a pattern of the files that it found, and never ``/`` or the code's folder.
  - >-
    Data outside volumes - what a console or a package manager leaves in a home's dot folders or in the system's folders gets a saved copy,
    and rejects no release. A database there still does if the service holds it open.
  - Data outside volumes - a file that another task of the service has with equal content rejects no release.
minor_changes:
  - The doctor lists saved copies with their size. Of the copies that have only temporary databases, each replica keeps the newest two.
