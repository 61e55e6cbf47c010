---
breaking_changes:
  - >-
    Backups - the doctor fails if the repository is on the server's own disk or at its own address, because
    such a backup is lost with the server. Change ``volume_backup_repository`` and run ``apply``, or set
    ``volume_backup_declined: true``.
  - >-
    Builds - ``env-built`` rejects a build that takes an ignored env file by ``!.env`` or by its name in
    ``COPY``, while the vault has other values. That keeps a laptop's values out of production's image. Delete
    that line or name, and pass the values with ``build.args`` and ``ARG``.
  - >-
    Compose files - a mounted subfolder whose code the image has at the same place is left out under any name,
    so your edits reach the server. If it was a volume with files, ``data-left-behind`` rejects the next
    release. To keep the volume, add the printed mount to ``compose.server.yml``.
  - >-
    Compose files - a stack whose ``files`` list ``compose.server.yml`` has ``dialect: compose`` by default,
    so deleting that line opens no port. To read such a stack as a plain one, write ``dialect: swarm``.
  - >-
    Controllers - the collection accepts only ansible-core 2.22, because 2.23 drops the Python 3.9 of some
    nodes. If you install Ansible yourself, keep it below 2.23.
  - >-
    Data outside volumes - the label ``monsterstack.swarm.disposable`` on ``/``, or on a folder of the code or
    the system, no longer covers a database, and ``*`` no longer matches ``/``. So a wide label cannot delete
    a database. If a release is rejected, run ``volume keep`` or add the printed paths. Narrow a label such as
    ``/app``, because it still covers uploads.
  - >-
    Databases - a release is rejected if a database's server refuses the new password in its variable
    (``database-password``), so the application is not locked out. If a job of yours changes that password,
    delete the job and use ``deploy --change-password``.
  - >-
    Databases - ``secret-public`` rejects a first release whose database has an empty password, before that
    database fails to start. Set one with ``env set``. If the volume has imported data, list the variable
    under ``accepted_secrets`` instead.
  - >-
    Doctor - a public debug page or a host filter fails the doctor as it fails a release, so you also learn of
    one that appears later. Correct the setting, or accept it as the message says.
  - >-
    New sites - ``init``, ``add`` and ``add-staging`` make a private site, so an installer or a seeded
    password is never public by accident. Running sites do not change. In a script that expects a public site,
    add ``--public``, or run ``monsterstack open`` after the release.
  - >-
    PostgreSQL - the bundled version 18 builds on the official image, because Debian's testing release will
    drop it, and a recovery could then not build it. The next ``apply`` restarts that version's members and
    etcd one at a time. If ``postgres_env.DEBIAN_IMAGE`` is ``debian:forky-slim``, change it to
    ``docker.io/library/postgres:18-trixie``, and release a new tag.
  - >-
    Recovery - ``recover`` asks if your checkout has other sources than the release that ran, so that no
    unreleased migration runs on restored data. ``node replace`` and ``node remove --dead`` ask before they
    rebuild an image. In a script, pass ``--sources recorded`` or ``--sources checkout``.
  - >-
    Route checks - a release is rolled back if a route that served a page responds with 404 or a similar
    error. A first release fails if all its routes respond with 400. Such a site no longer counts as working.
    If the response is right, give the route ``expect: 404`` or ``expect: 400``.
  - >-
    Staging - ``volume load`` and ``deploy --rehearse`` need a closed instance, so that production's data
    reaches no stranger. Add ``outside: false`` and ``private: true`` to its entry in ``stacks``, and run
    ``deploy --close`` for it. That recreates its services, and keeps its volumes. If it must call other
    systems, write ``outside: true`` instead.
  - >-
    Teams - ``stale-clone`` asks where git cannot tell whether a clone has the running code, so that no
    release undoes a colleague's work unnoticed. That applies to a shallow clone, a squash and another clone's
    uncommitted edits. Without a terminal the release is rejected, so pass ``pipeline_number`` in a pipeline.
  - >-
    Teams - ``stale-clone`` rejects a vault file that was not made from the running one, so a clone that has
    not pulled cannot bring a replaced value back. Upgrade all controllers together, because ``env set`` of
    version 2.0 drops the file's revision.
  - >-
    Values - ``env set``, ``env unset``, ``env edit`` and ``env import`` fail if the override file, a Compose
    file or the inventory would keep the old value. They used to report a change that no service got. Change
    or delete the line that the message names.
security_fixes:
  - >-
    In a quoted value of ``.env``, the part after a ``$`` was listed as an unset variable, in the masked
    result of ``lint --render`` and in the release's record. If you have shared such a file, replace that
    secret.
  - >-
    A signing key in a tracked env file reached production without a warning. ``secret-known`` now lists it. A
    line such as ``SECRET_KEY= # a comment`` no longer passes either.
  - >-
    The workers of staging, and those of ``recover --rehearsal``, could send mail and call webhooks with
    production's data. ``add-staging`` now writes ``outside: false``, and a rehearsal closes each
    application's stack unless its entry has ``outside: true``. A release names each service that a port or a
    shared network leaves open.
