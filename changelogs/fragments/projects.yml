---
minor_changes:
  - >-
    Init - the command asks for the site first, and for a required variable that only your shell has. It asks
    nothing about a database's port, and notes closed ports so that the lint does not report them again.
  - >-
    Init - your own nginx or Caddy is the default site. One that only ends TLS is left out.
  - >-
    Init - a mounted subfolder is judged by the Dockerfile, and no longer by its name. If only a mount gives
    the services their code, ``init`` says which image each one needs.
  - >-
    Init - signing keys that git has are replaced. If a Compose file spells a secret out, the override file
    takes it from the vault.
  - >-
    Init - one job sets the owner of all volumes of one user and image, and leaves no file ``.owner``.
    Existing override files keep working.
  - >-
    Init - ``--pipeline`` writes only the file for GitLab or for GitHub, if the repository shows which one you
    use.
  - >-
    Lint - ``route-scheme`` prints the lines to correct if your own nginx or Caddy expects TLS, redirects to
    HTTPS, has no site for the route's host, or replaces ``X-Forwarded-Proto``.
  - >-
    Lint - ``secret-known`` lists each secret that is empty, a placeholder, an example's or in git, with one
    ``env set`` command for all. ``accepted_secrets`` in ``definition.yml`` takes a name off the list. The
    password of a database without a public port gets no warning.
  - >-
    Lint - ``database-wipe`` also finds ``DROP DATABASE`` and ``DROP SCHEMA public``, and passes a command
    that empties only a database for tests.
  - >-
    Values - ``env list`` shows what the services get, and each value's source. The ``env`` commands and a
    release's question tell additions, changes and removals apart.
  - >-
    Values - ``env set`` asks for several values in turn. A new password also goes into the vault's URLs that
    have the old one.
  - >-
    Values - ``env merge`` resolves git's conflict in a stack's vault file.
bugfixes:
  - >-
    Init - an external network that only led to a replaced proxy becomes a network of the stack. A read-only
    mount that is too large for configs is left out if the image has its files.
  - >-
    Lint - ``env-built`` asks for ``build.args`` only if the Dockerfile runs a bundler, and passes a web
    server that takes only pages from the build's stage. It no longer accepts a build argument without a value
    or an ``ARG``.
  - >-
    Lint - ``route-address`` reports the site's own address if it still has an example's domain.
    ``route-debugger`` passes a debugger that listens only on loopback.
  - >-
    Lint - a required variable without a value no longer hides the other findings, and the job
    ``SERVICE-owner`` gets no findings about variables.
  - >-
    Lint - ``bind-written`` no longer advises a volume that would hide the image's code, and ``bind-missing``
    no longer advises to create a part of the system. ``env-dollar`` names the vault's copy of a file if it
    has read that.
  - >-
    Pipelines - the lint failed for a Compose file that needs a value from the vault, and ``COPY .`` put pip's
    cache and the collection into the image. Delete ``ci/lint``, and run ``monsterstack init .``.
  - >-
    Values - in a new clone, ``env import`` wrote the placeholders of ``.env.example`` into production. A
    placeholder never replaces a secret now. To import a value from a clone's first env file, give its name.
  - >-
    Values - ``env set`` no longer gives advice for a database's password that locks the application out.
  - >-
    Values - ``stale-clone`` passes a clone that has the running code in a rebased form, and no longer one
    that has only fetched it.
  - >-
    Values - an ordinary word in the vault, such as ``shop``, no longer puts ``$REDACTED$`` into names,
    sentences and printed commands. It stays masked where it stands as a secret.
