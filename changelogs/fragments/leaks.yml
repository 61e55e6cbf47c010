---
breaking_changes:
  - >-
    A range under ``allow`` leaves out Docker's default gateways, ``172.17.0.1`` to ``172.31.0.1``, so it
    no longer admits every IPv6 client. If containers call such a route on their own node, and all IPv6
    clients may do so too, add the gateway as a single address.
  - >-
    A route below a guarded path with a trailing slash now gets its requests, so ``/admin/`` no longer
    switches off the ``allow`` of ``/admin/billing``. If the inner route also needs the outer one's
    ``users`` or ``allow``, repeat them there.
  - >-
    ``lint --render-secrets`` lets git ignore its file, and rejects a file that git tracks, so no commit
    gets the secrets. Name a file in ``artifacts/``.
minor_changes:
  - >-
    The credentials folder, the folder of archives and ``artifacts/`` get their own ``.gitignore``,
    unless git tracks a file in them.
  - >-
    ``init`` completes an existing ``.gitignore`` in every project, and ignores an untracked ``.env``.
bugfixes:
  - Verbose output no longer has the environment values of a release or of its rollback.
  - >-
    A build's log is masked like a task's, so its arguments and secrets no longer appear on the screen,
    in ``result.json`` or in ``junit.xml``.
