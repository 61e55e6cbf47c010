---
breaking_changes:
  - >-
    Unquoted variables, labels and build arguments keep their text, so ``01234`` no longer becomes
    ``668``, nor ``True`` ``true``. If ``env-number`` rejects a release, put the running value in quotes.
  - >-
    A dollar that cuts a value short is rejected (``env-dollar``), so the password ``k7$Rt9`` no longer
    becomes ``k7``. If a database was created with the short value, write that value.
  - >-
    Without ``dialect: compose``, a new value in an ``env_file`` that Compose reads differently is
    rejected, so ``DEBUG="False"`` no longer arrives with its quotes by accident. Running values stay.
    Set the value with ``monsterstack env set``.
  - >-
    ``tmpfs``, ``shm_size``, ``network_mode``, ``!reset`` and ``!override`` work in plain stack files, so
    a port that a later file resets is closed. Remove those that your services must not get.
  - >-
    A service no longer starts without a setting that it needs. A new ``privileged``, ``devices``,
    ``pid`` or ``security_opt`` with a profile is rejected, and so are a new ``tmpfs``, ``shm_size`` or
    ``network_mode`` that cannot be translated, a second YAML document and an unknown tag. With
    ``dialect: compose``, this holds for the ``security_opt`` of a running service too. Remove them.
  - >-
    Ports 25 and 53 are no longer newly published through the routing mesh (``port-mesh``), where a
    mail or DNS server would trust every client. Publish them with ``mode: host``.
minor_changes:
  - >-
    ``compose-built``, ``build-ignored``, ``ignored-mac-address`` and ``ignored-cgroup-parent`` are
    notices.
  - A plain stack file may have ``true`` and ``false`` without quotes under ``environment`` and ``labels``.
  - An error in YAML names a no-break space or a Markdown fence as its cause.
bugfixes:
  - "``env set`` stores any value of one line in an ``env_file``, also without ``dialect: compose``."
  - >-
    ``init`` rejects a ``.env``, its example, a ``.gitignore`` or a ``.dockerignore`` that it would misread
    because of its encoding, and reads a Dockerfile with a comment in Windows-1252.
  - The command works with ``LC_ALL=C``.
