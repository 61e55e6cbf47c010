---
release_summary: |
  A second application, staging, nightly backups and the move to a PostgreSQL with failover now take one command each.
  ``init`` prepares a laptop's Compose file for a server, and each release checks that the site responds.

  Your commands, variables, projects and backups keep working. To upgrade:

  1. Run ``monsterstack backup`` with the version that you have, and install this one on all controllers.
  2. If two projects share a cluster, first give each a ``project_name``, as ``docs/upgrading.md`` describes.
  3. Run ``monsterstack apply --dry-run``, and then ``monsterstack apply``. That restarts no task.
  4. Run ``monsterstack doctor``. It names the updates that wait, and the routes that would fail a release.
  5. In a project, run ``monsterstack init .``, which adds the secrets to ``.dockerignore``.
  6. Add ``auto_pull: false`` to ``definition.yml``, so that a deploy upgrades no database.
  7. With Let's Encrypt, run ``monsterstack deploy --stack edge --tag NEW``.
  8. With the bundled PostgreSQL, run ``monsterstack deploy --stack postgres --tag NEW``, and add ``--data lost`` to your recovery steps.
  9. With nightly backups, leave room on the nodes for a dump of each database. Without them, run ``monsterstack add-backups REPOSITORY``.

  ``docs/upgrading.md`` has the details, and the new rules that can reject a release.
major_changes:
  - Applications - ``monsterstack add DIR HOST`` adds a Compose application to the project, or from its own repository to the cluster.
    One project owns the cluster's settings, and each owns its stacks and host names. Projects without a ``project_name`` count as one.
  - Init - the override file ``compose.server.yml`` sets the site's address, and closes the ports of databases and admin consoles.
    It leaves out development servers, mounts of sources and a proxy that only ends TLS. Your Compose file stays unchanged.
  - Route checks - a release rolls back if the edge cannot reach a route's service, or if that starts to respond with 5xx.
    Status and the doctor send the same requests. Set ``check`` to ``false`` on a route to turn this off.
  - Staging - ``monsterstack add-staging HOST`` adds an instance with its own values. ``monsterstack deploy --images-from STACK``
    releases exactly the images that it runs. An existing instance keeps its stack's ``.env``, with a warning.
minor_changes:
  - Builds - ``images_builder`` moves builds to a host outside the swarm, or to the controller.
  - Builds - only changed files are sent, and services with the same build share it. The builder keeps the sources, readable only
    by root. Set ``images_context_limit`` to ``0`` to keep none.
  - Command - ``stop`` and ``start`` take ``--services``, for example to stop the writers while the database keeps running.
  - Compose - a first release starts the databases under a plain ``depends_on`` first, and nginx or HAProxy after its services.
  - Compose - a built service's new anonymous volume starts from the image in each task, unless the image declares that ``VOLUME``.
    Name a volume that holds data. Existing volumes stay, with a warning.
  - Compose - a routed service with a volume or its own update order gets the default health check with its next change.
  - Compose - the variable ``MONSTERSTACK_DOMAIN`` has the host of the stack's first route.
  - Credentials - ``export-credentials`` also encrypts the env files and secrets' files that git ignores, so a clone deploys with the
    vault password and an SSH key. Releases then read those copies; run it with ``--replace-env`` after an edit.
  - Doctor - it reports tasks that were killed for lack of memory, and listed stacks that are not deployed. It and a failed release
    say why a program cannot start, such as Windows line endings or another processor architecture.
  - Edge - ``/.well-known/edge-health`` responds on port 80 for any host name, for a load balancer. A running edge gets it with
    ``monsterstack deploy --stack edge``.
  - Edge - ``deploy`` gets the certificate for a new host name. With ACME it waits up to three minutes, and prints the reason of a refusal.
  - Edge - requests wait for up to 30 s while a service's only task is replaced, and the plan names that pause.
    The label ``monsterstack.swarm.concurrent-writes`` avoids it for a Compose service whose tasks can share a volume.
  - Engines - preflight and the doctor warn of a Docker before 29.10.1 where AppArmor denies signals inside containers, as on Ubuntu 26.04.
  - Images - with ``auto_pull`` set to ``false``, which ``init`` writes, upstream and base images keep their digests until you name
    another tag or pass ``--pull``. The doctor reports newer ones.
  - Init - it prefers a Compose file for production, and makes a missing env file from its example, with random passwords.
    It ends with the lint and the public ports. With ``--host``, it fails if a release would be rejected.
  - Lint - it rejects PostgreSQL 18, or ``postgres`` without a version, with a mount at ``/var/lib/postgresql/data``.
  - Lint - it warns of development settings, a wrong site address, public admin consoles, a database without a version, and a volume
    that hides built files. For a Compose file, it no longer reports ``restart``, ``depends_on`` or bridge networks.
  - Manual - it is shorter, and has a reading order from the first deploy to three servers. Renamed pages redirect.
  - Plugins - ``ansible-doc`` marks those that only the collection should call as ``[INTERNAL]``. They keep their options and results.
  - PostgreSQL - a new cluster has WAL segments of 4 MiB, so a former primary has less to copy. In every cluster, a switchover sends
    the rest of its segment before it ends the sessions.
  - Releases - a release is rejected if a variable of the running stack is no longer set, as in a clone without ``.env``.
    An explicit empty value passes.
  - Releases - an edit goes live sooner, and the run prints ``live`` at that moment. You can delete the new caches at any time,
    ``~/.cache/monsterstack/bytecode`` on the controller and ``/var/cache/monsterstack-swarm`` on the manager.
security_fixes:
  - Engines - a new engine gets the package ``apparmor`` if the kernel has AppArmor. Without it no container is confined.
    Run ``monsterstack audit`` to find such nodes.
  - Init - it adds the vault password, the credentials, the backups and ``artifacts/`` to ``.dockerignore``. Your own ``docker build``
    could copy them. Run ``monsterstack init .`` in an older project, and replace the secrets if you have pushed such an image.
  - Lint - ``--render`` masks the values from vaults, env files and ``NAME_env``, unless you pass ``--render-secrets``.
    Delete the files that you rendered earlier.
bugfixes:
  - Backups - one node backs up a volume on GlusterFS, Lustre or another network file system, instead of each node that mounts it.
  - Builds - a build that exhausts a node's memory fails, instead of getting the application killed.
  - Builds - a file name that is not UTF-8 no longer stops a build. An image whose base is in no registry gets its tag only after all builds.
  - Command - ``--render``, ``--report``, ``--page`` and ``--table`` replace only their own earlier output, never another file.
  - Command - ``logs`` and ``stats`` fail for a stack or service that does not exist. A missing vault password file is named.
  - Compose - more durations and restart conditions are accepted, and so are a memory limit of ``-1`` and one port for both IPv4 and IPv6.
  - Compose - the default health check no longer accepts a port that listens only on loopback. A service gets it with its next change.
  - Edge - one project no longer removes the certificate of another. The first ACME order waits until the proxies listen.
  - Engines - on every Docker 29, lost endpoints, lost firewall rules, ``live-restore`` and a kernel without IPVS or ESP are errors.
    Above 29.8 they were only warnings.
  - Init - for the route, it prefers a port that is open to the network to one for 127.0.0.1.
  - Lab - ``molecule test`` works after ``bin/demo`` without further installations, and compiles no kernel.
  - Lint - offline, it rejects port 80 or 443 beside the edge also for a service without a route. It accepts ``traefik.enable=1``.
  - Monitoring - from its next update on, Grafana downloads no plugins at its start. Version 13.2 loses its data source that way.
  - Nodes - a node can be reached through a forwarded SSH port such as ``127.0.0.1:2222``.
  - Nodes - after ``apply`` has added nodes, the summary counts the replicas on them too.
  - PostgreSQL - a second swarm could write into production's repository, and a later recovery then lost commits. A new cluster
    continues a repository only with ``--data lost``, and a backup fails if the repository has a later timeline.
  - Registry - a new registry, or one with a new ``registry_image``, keeps its image's digest. Each clean-up could upgrade it.
  - Registry - an expired tag is built again only with ``--force``. The clean-up keeps an image to which you have added a tag.
  - Registry - stacks that are released side by side no longer overwrite each other's logins.
  - Registry - while its node is down, a release that needs it fails at once. Other releases and rollbacks work through any manager.
  - Releases - a rollback, or the run after an interrupted release, no longer returns a service with data to an older image of its tag.
  - Releases - a smoke test that fails only on the edge's certificate fails the run, but keeps the release.
  - Repair - the repair of lost endpoints no longer stops a job, a task with an anonymous volume, or a service's last working task.
  - Restore - it no longer fails on a fast machine. An interrupted restore finishes when you run the same command again.
