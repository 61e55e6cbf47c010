---
minor_changes:
  - >-
    Jobs - a migration or a scheduled job can be one entry in ``definition.yml``. Under ``before`` and
    ``schedule``, ``service`` and ``command`` run a command with that service's image, values and mounts.
  - >-
    Jobs - ``backup_before_jobs: true`` in ``definition.yml`` backs up before each release's jobs, as
    ``deploy --backup`` does. Those snapshots stay for at least 14 days.
  - >-
    Jobs - a rollback names the jobs whose work stays, with the commands that undo it. The deploy label
    ``monsterstack.swarm.read-only`` exempts a job that only validates. Code that is released again after a
    rollback runs its jobs again.
  - >-
    Jobs - ``run`` accepts the name of a job, and ``run --release N`` uses that release's image and settings.
    A release whose job fails gets a number too, unless it is the stack's first.
  - >-
    Releases - ``rollback``, ``restart`` and ``scale`` also take ``--no-watch`` (``-e watch=false``). The
    manager then finishes a release's watch, and notifies you of a failure. ``stack_verdict`` has the option
    ``watch``, and the role ``stack`` has ``stack_watch``.
  - >-
    Releases - nodes remove old images and prune the registry after a release has ended. The next release and
    the notifications report a failure of that clean-up.
  - >-
    Releases - a release, a rollback, ``scale`` and ``restart`` gather fewer facts, and services that share a
    build context have it read once.
  - >-
    Route checks - a first release, and each release of a private site, looks at the site as a browser does.
    It names missing scripts and styles, a laptop's address in a script, and a login form that refuses the
    browser's ``Origin``. For that, it submits the form empty.
  - >-
    Route checks - ``private_allow`` lets addresses into a private site without a link. After ``open``, a
    rollback keeps the secrets with which the site opened.
  - >-
    Route checks - a release prints the line for ``assets`` if the previous page's scripts and styles are
    gone.
  - >-
    Route checks - for a new site with a refused host or a debug page, the message has the ``env set`` command
    that corrects it.
bugfixes:
  - >-
    Builds - a build gets ``.git`` if its Dockerfile copies or mounts it, or runs a command such as
    ``git describe``. The automatic tag then follows the commit.
  - >-
    Builds - the progress names the step that still runs, and says "pushing" only during a push.
  - >-
    Builds - an image that only a job uses stays in the registry as long as its release is recorded.
  - >-
    Releases - ``scale`` changes only the replicas of the running release. It used to release every edit of
    the stack's files and values, even one that a rollback had undone. A stack with a template is still
    rendered again.
  - >-
    Releases - the plan no longer says that requests wait at the edge for a service that is recreated.
  - >-
    Releases - the next deploy no longer undoes a ``scale`` from an older clone.
  - >-
    Releases - a worker without a route, a port or a health check may end with exit code 0. A crashing worker
    is rolled back by the release, and no longer by Swarm.
  - >-
    Releases - a release that loses its lock during a build or a hook stops before it deploys. The controller
    of a killed run recovers its lock at once, also after the lock has expired.
  - >-
    Releases - after a failed release, ``deploy --values-only`` recorded that release's commit and jobs'
    images in place of the running ones.
  - >-
    Releases - after an interrupted first release, the next one puts no service into the shared network
    ``edge``.
  - >-
    Releases - a file that is deleted from a mounted folder, or that a rolled-back release added, no longer
    stays as an empty one.
  - >-
    Releases - "Import that data?" comes before the build, and "no" starts with an empty volume instead of
    failing.
  - >-
    Releases - a new service behind your own nginx or Caddy gets the health check and update settings of a
    routed one, and the proxy starts after it. Running services do not change.
  - >-
    Releases - an inventory that has lost its list ``stacks`` no longer releases the example application in
    place of your stacks. If you want the example beside your own folder ``stacks``, list it or pass
    ``--stack monsterstack``.
  - >-
    Route checks - a 502 from the stack's own proxy names the service that is not ready, and shows its log. A
    port that speaks only TLS, FastCGI or gRPC gets a remedy for that protocol.
  - >-
    Route checks - a request for a debug page that gets 502, 503 or 504 counts as not checked, and no longer
    as passed.
  - >-
    Staging - ``deploy --rehearse`` said "you can roll back" after a 404, a 401 or a redirect, or if a
    migration broke only the pages of the smoke tests. Production's images must now give a 2xx, and pass the
    smoke tests.
  - >-
    Staging - ``volume load`` no longer holds up a release or a rollback of production.
  - >-
    Staging - ``volume load`` took old data from the bundled PostgreSQL, or failed, if one of production's
    volumes had become empty.
  - >-
    Staging - ``teardown --volumes`` also deletes ``NAME.before.load``, the previous copy of production's
    data.
  - >-
    Staging - ``add-staging`` judges a variable by the name under which a service gets it. It keeps settings
    such as ``TOKEN_TTL`` and module names such as ``shop.settings.dev``, and makes a valid Fernet key.
  - >-
    Staging - ``staging-equal`` passes a password that a Compose file spells out for the stack's own database.
