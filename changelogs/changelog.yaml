---
ancestor: null
releases:
  0.1.0:
    changes:
      major_changes:
        - Backups - nightly restic backups with drills and single-volume restores;
          encrypted archives of the cluster; quorum recovery.
        - Cluster - ``site.yml`` installs Docker, forms the swarm and runs a private
          registry, with optional firewall and autolock.
        - Diagnostics - a status page, merged logs, a doctor that tests the network,
          and a CIS Docker Benchmark audit.
        - HTTPS - a Traefik reverse proxy with Let's Encrypt or a private CA, and
          a virtual IP with failover.
        - Lab - ``bin/demo`` runs a cluster on virtual machines or containers on one
          computer.
        - Monitoring - stacks for Prometheus, Alertmanager and Grafana, a live map
          of the cluster, and Portainer.
        - Nodes - rolling reboots and engine upgrades; adding, removing and replacing
          nodes without losing the quorum.
        - Pipelines - ``init`` writes your own project for GitLab CI and GitHub Actions;
          hosted registries; notifications.
        - Releases - rolling updates with live progress, a verdict for each service,
          canaries, automatic rollback and a count of lost requests.
        - Servers - Debian, Ubuntu, Rocky Linux and AlmaLinux, Docker's repository
          with a pinned version, MTU detection, ufw and firewalld.
        - Stacks - plain stack files with the files beside them, lint, secrets, migration
          jobs, hooks, preview instances, and adoption of running stacks.
        - Volumes - services stay with their data; ``volume_move.yml``; shared volumes
          on NFS or GlusterFS.
      release_summary: The first version. It turns bare Linux hosts into a highly
        available Docker Swarm and runs your stack files on it. If you used a development
        version, read ``docs/upgrading.md``.
    release_date: '2026-12-29'
  1.0.0:
    changes:
      bugfixes:
        - Backups - an archive restores after its manager's certificate has expired,
          on a busy manager, and with the network's MTU.
        - Backups - an external volume is backed up while its stack is stopped, and
          nodes with different versions of restic can open the repository.
        - Backups - restoring a volume that is bound to a host folder stops all services
          that use the folder, and never writes to a system path.
        - Docker 29.8 - preflight no longer rejects a stack's own ports, and accepts
          nftables where Docker does.
        - Edge - an application's 502 and 504 reach the client unchanged, and the
          request is not repeated. Its security headers are kept.
        - Hosts - Rocky Linux and AlmaLinux 10 get ``kernel-modules-extra`` only if
          they need it, and keepalived's check uses a path that SELinux allows.
        - Hosts - ``site.yml`` starts the virtual IP's services and the timers of
          backups, jobs and metrics if they are stopped or disabled.
        - Hosts - after the loss of a node or a network outage, NFS no longer blocks
          files and folders for 90 s. ``site.yml`` turns the server's delegations
          off with ``fs.leases-enable = 0``.
        - Hosts - on Python 3.9, a port that a firewall filters between the nodes
          no longer fails a smoke test.
        - Monitoring - Grafana accepts a password with ``$``, Portainer always finds
          its agents, and ``NodeDown`` stays on during a leader election.
        - Networks - a node no longer rejects an overlay network's tasks after a restart
          of Docker.
        - Networks - idle TCP connections last for 3 hours instead of 15 minutes.
          ``docker_engine_idle_timeout`` sets the time.
        - Output - a run no longer hangs after a closed pipe, as with ``| head``.
          The summary says if a stack with a route has no smoke test.
        - PostgreSQL - if you run it from a checkout before 1.0, release it with a
          new tag, and then the stacks that use it. Proxies then find a primary that
          Swarm's DNS lacks, replicas catch up after repeated failovers, and restores
          accept more schemas and are not cut off after 30 minutes.
        - Releases - a busy manager that creates a service after the request has timed
          out no longer fails the release with ``already exists``.
        - Releases - a job before a release no longer runs several times after a change
          of the leader.
        - Releases - a start-first service stays on as many nodes and in as many zones
          as before.
        - Releases - an unreachable node no longer fails a stack operation that succeeded.
          A whole ``site.yml`` still exits with 4.
        - Releases - no request is lost when an engine before Docker 29 misses that
          a task is stopping.
        - Scheduled jobs - the doctor reports no error for a run that ends during
          its checks, or that a stop of the stack cancelled.
        - Stacks - ``routes``, ``links``, ``config_folders`` and ``strict_env`` of
          ``definition.yml`` can each be one template.
        - Teardown - a rejected one keeps the maintenance page.
      major_changes:
        - Command - the Python package ``monsterstack`` has a subcommand for each
          playbook, and ``shell``, ``exec``, ``logs -f``, ``run``, ``forward``, ``ps``
          and ``top``.
        - Compose - ``monsterstack init . --host USER@ADDRESS --domain NAME --email
          ADDRESS`` creates a project around a Compose file. With the dialect ``compose``,
          the file means what it means to ``docker compose up``. ``monsterstack volume
          import`` brings its data.
        - PostgreSQL - the stack ``postgres`` has failover, TLS, pgvector and point-in-time
          recovery. The key ``databases`` gives a stack its own databases and variables
          such as ``${DATABASE_MAIN_URL}``. ``monsterstack postgres`` backs them up,
          restores, copies and loads them.
        - Repair - with ``swarm_repair_endpoints``, the managers replace tasks that
          have lost their endpoints. Set it in an existing inventory.
        - Scheduled jobs - the key ``schedule`` runs a service by a cron expression
          or a calendar event. ``monsterstack jobs`` lists and runs them. A service
          with swarm-cronjob's labels is scheduled from its next release on, unless
          that program runs in the cluster.
      minor_changes:
        - Backups - ``volume_backup_include`` takes host folders, and ``backup_all``
          puts all local volumes of a stack into an archive. Backups and the doctor
          name the data that is in no backup.
        - Backups - snapshots of deleted volumes and removed nodes expire after ``volume_backup_keep_removed_days``.
        - Checks - every rejection names its check, and ``skip_checks`` turns it into
          a warning.
        - Checks - the lint reports two writers on one volume, an image's ``VOLUME``
          without a mount, unused labels, unread stack files, a health check that
          calls its own service, and a routed service that publishes a port of the
          edge.
        - Disk use - builds keep at most ``images_build_cache_limit`` of cache, and
          a teardown removes the stack's images. Unused images leave the registry
          after ``registry_keep_days``, which restarts it. ``registry_auto_prune``
          turns that off.
        - Doctor - it runs preflight, says what stops if a node dies, and reports
          changes by hand, unsupported images and nearly full networks.
        - Edge - ``TRUSTED_PROXIES`` lets it work behind a CDN or a load balancer.
          Routes have ``headers``, ``permanent`` and ``grpc``.
        - Hosts - ``site.yml`` brings back nodes and clusters that were off until
          their certificates expired.
        - Hosts - automatic updates no longer upgrade Docker or reboot a node. ``docker_engine_security_updates``
          turns on nightly security updates, and ``monsterstack maintenance patch``
          upgrades and reboots the nodes that need it.
        - Lab - ``MONSTERSTACK_LAB_ENGINE`` selects another Docker Engine.
        - Manual - ``looking.md`` is ``status-and-doctor.md``, ``stack-file.md`` is
          ``definition.md``, and ``command-line.md`` is ``playbooks.md``. The old
          names redirect.
        - Monitoring - new alerts cover certificates, CAs, pending reboots, security
          updates, jobs and PostgreSQL. With ``WATCHDOG``, the failure of Prometheus's
          own node raises an alert too.
        - Monitoring - new stacks run Prometheus 3.13, Alertmanager 0.34, the node
          exporter 1.12, Grafana 12.4 and Portainer 2.45, and pass ``audit.yml``.
          Running stacks keep their images until ``monsterstack deploy --stack NAME``.
        - Output - a first run prints its phases, and read-only subcommands print
          no recap. In the status table, ``WORK`` is now ``AVAILABILITY`` and ``RELEASE``
          is ``TAG``. ``result.json`` also has ``drift``, and ``unreachable`` after
          a successful run.
        - Pipelines - a new project runs the doctor daily, and removes the previews
          of closed merge requests.
        - Releases - ``depends_on`` with ``service_healthy`` or ``service_completed_successfully``
          orders a release. A service that others wait for to complete becomes a job
          before the release, and the next run removes it as a service.
        - Releases - nodes pull the current and the previous images in advance, so
          tasks can move while the registry is down.
        - Releases - the log of the first crashed task is printed at once, with secrets
          masked.
        - Releases - with ``auto_tag``, a release without a tag builds the changed
          sources. ``release=previous`` rolls back the last release, also one that
          changed only settings.
        - Several stacks - in ``site.yml``, a stack no longer waits for another's
          jobs. ``docs/multiple-stacks.md`` has the exceptions.
        - Speed - the controller plans a release, and sends less code to the nodes.
          A first run and a teardown need fewer calls.
      release_summary: "Three commands take a Compose file to HTTPS on a bare server:\
        \ ``monsterstack init``, ``apply`` and ``deploy``.\nThis version also adds\
        \ PostgreSQL with failover, scheduled jobs, and support for Docker 29.8.\n\
        \nYour playbooks, variables, projects and backups keep working. To upgrade:\n\
        \n1. Make a backup with the version that you have, and install this one on\
        \ all controllers.\n2. Run ``monsterstack apply --dry-run``, and then ``monsterstack\
        \ apply``. That restarts no task.\n3. Run ``monsterstack doctor``. It names\
        \ each update that waits because it replaces tasks, with its command.\n  \
        \ Do not put off the edge's: it stops an application's 502 from becoming a\
        \ 200.\n4. Read the security fixes below. Each of the first four may need\
        \ a step from you.\n\n``docs/upgrading.md`` has the details, and the defaults\
        \ that change on a running cluster.\n"
      security_fixes:
        - Builds - the vault password, the credentials and the archives no longer
          enter a build context. If an earlier image copied them, build a new tag
          and replace those secrets.
        - Networks - stacks with routes no longer share the network ``edge``, where
          a service name could reach another stack and a preview could bypass ``users``
          and ``allow``. Release each such stack once. The label ``monsterstack.swarm.shared-edge``
          keeps a service in that network.
        - Pipelines - merge requests no longer get the production key, and packages
          are pinned and installed without the secrets. Update an existing project's
          pipeline as ``docs/upgrading.md`` describes.
        - Ports - a port for ``127.0.0.1`` or ``::1`` is no longer published, because
          Swarm opens it on every address. A running service keeps such a port, so
          close those that the doctor reports as ``port-exposed``.
        - PostgreSQL - ``log_min_duration_statement`` and its relatives no longer
          write passwords to the log.
        - Sources - images that are built from a world-writable checkout no longer
          have world-writable files.
    fragments:
      - 1.0.0.yml
    release_date: '2027-01-02'
  1.1.0:
    changes:
      bugfixes:
        - Backups - one node backs up a volume on GlusterFS, Lustre or another network
          file system, instead of each node that mounts it.
        - Builds - a build that exhausts a node's memory fails, instead of getting
          the application killed.
        - Builds - a file name that is not UTF-8 no longer stops a build. An image
          whose base is in no registry gets its tag only after all builds.
        - Command - ``--render``, ``--report``, ``--page`` and ``--table`` replace
          only their own earlier output, never another file.
        - Command - ``logs`` and ``stats`` fail for a stack or service that does not
          exist. A missing vault password file is named.
        - Command - installed with pipx on Python 3.11, it no longer prints Ansible's
          warnings about DSA.
        - Compose - more durations and restart conditions are accepted, and so are
          a memory limit of ``-1`` and one port for both IPv4 and IPv6.
        - Compose - the default health check no longer accepts a port that listens
          only on loopback. A service gets it with its next change.
        - Edge - one project no longer removes the certificate of another. The first
          ACME order waits until the proxies listen.
        - Engines - on every Docker 29, lost endpoints, lost firewall rules, ``live-restore``
          and a kernel without IPVS or ESP are errors. Above 29.8 they were only warnings.
        - Init - for the route, it prefers a port that is open to the network to one
          for 127.0.0.1.
        - Lab - ``molecule test`` works after ``bin/demo`` without further installations,
          and compiles no kernel.
        - Lint - offline, it rejects port 80 or 443 beside the edge also for a service
          without a route. It accepts ``traefik.enable=1``.
        - Monitoring - from its next update on, Grafana downloads no plugins at its
          start. Version 13.2 loses its data source that way.
        - Nodes - a node can be reached through a forwarded SSH port such as ``127.0.0.1:2222``.
        - Nodes - after ``apply`` has added nodes, the summary counts the replicas
          on them too.
        - PostgreSQL - a second swarm could write into production's repository, and
          a later recovery then lost commits. A new cluster continues a repository
          only with ``--data lost``, and a backup fails if the repository has a later
          timeline.
        - Registry - a new registry, or one with a new ``registry_image``, keeps its
          image's digest. Each clean-up could upgrade it.
        - Registry - an expired tag is built again only with ``--force``. The clean-up
          keeps an image to which you have added a tag.
        - Registry - stacks that are released side by side no longer overwrite each
          other's logins.
        - Registry - while its node is down, a release that needs it fails at once.
          Other releases and rollbacks work through any manager.
        - Releases - a rollback, or the run after an interrupted release, no longer
          returns a service with data to an older image of its tag.
        - Releases - a smoke test that fails only on the edge's certificate fails
          the run, but keeps the release.
        - Repair - the repair of lost endpoints no longer stops a job, a task with
          an anonymous volume, or a service's last working task.
        - Restore - it no longer fails on a fast machine. An interrupted restore finishes
          when you run the same command again.
        - Restore - on a rebuilt cluster, ``monsterstack volume restore`` no longer
          prefers a snapshot of the new, empty volume to the lost cluster's last one.
      major_changes:
        - Applications - ``monsterstack add DIR HOST`` adds a Compose application
          to the project, or from its own repository to the cluster. One project owns
          the cluster's settings, and each owns its stacks and host names. Projects
          without a ``project_name`` count as one.
        - Backups - ``monsterstack add-backups`` sets up nightly backups, stores what
          a recovery needs in the vault, and tests the first backup.
        - Backups - scheduled backups dump stock PostgreSQL, MariaDB and MySQL services
          instead of copying their files. ``monsterstack volume restore`` and the
          drill load those dumps. A volume with a ``before`` command is copied as
          before.
        - Init - the override file ``compose.server.yml`` sets the site's address,
          and closes the ports of databases and admin consoles. It leaves out development
          servers, mounts of sources and a proxy that only ends TLS. Your Compose
          file stays unchanged.
        - PostgreSQL - ``monsterstack move-database db`` moves a Compose file's PostgreSQL
          into the bundled one, which fails over on three servers. It stops the writers,
          copies and compares the data, and keeps the old volume. After a failure,
          the application runs on the old database.
        - Route checks - a release rolls back if the edge cannot reach a route's service,
          or if that starts to respond with 5xx. Status and the doctor send the same
          requests. Set ``check`` to ``false`` on a route to turn this off.
        - Staging - ``monsterstack add-staging HOST`` adds an instance with its own
          values. ``monsterstack deploy --images-from STACK`` releases exactly the
          images that it runs. An existing instance keeps its stack's ``.env``, with
          a warning.
      minor_changes:
        - Backups - ``volume_backup_ca`` takes the private CA of an S3 server.
        - Builds - ``images_builder`` moves builds to a host outside the swarm, or
          to the controller.
        - Builds - only changed files are sent, and services with the same build share
          it. The builder keeps the sources, readable only by root. Set ``images_context_limit``
          to ``0`` to keep none.
        - Command - ``stop`` and ``start`` take ``--services``, for example to stop
          the writers while the database keeps running.
        - Compose - a built service's new anonymous volume starts from the image in
          each task, unless the image declares that ``VOLUME``. Name a volume that
          holds data. Existing volumes stay, with a warning.
        - Compose - a first release starts the databases under a plain ``depends_on``
          first, and nginx or HAProxy after its services.
        - Compose - a routed service with a volume or its own update order gets the
          default health check with its next change.
        - Compose - the variable ``MONSTERSTACK_DOMAIN`` has the host of the stack's
          first route.
        - Credentials - ``export-credentials`` also encrypts the env files and secrets'
          files that git ignores, so a clone deploys with the vault password and an
          SSH key. Releases then read those copies; run it with ``--replace-env``
          after an edit.
        - Doctor - it reports tasks that were killed for lack of memory, and listed
          stacks that are not deployed. It and a failed release say why a program
          cannot start, such as Windows line endings or another processor architecture.
        - Doctor - it warns about data in a cluster without scheduled backups.
        - Edge - ``/.well-known/edge-health`` responds on port 80 for any host name,
          for a load balancer. A running edge gets it with ``monsterstack deploy --stack
          edge``.
        - Edge - ``deploy`` gets the certificate for a new host name. With ACME it
          waits up to three minutes, and prints the reason of a refusal.
        - Edge - requests wait for up to 30 s while a service's only task is replaced,
          and the plan names that pause. The label ``monsterstack.swarm.concurrent-writes``
          avoids it for a Compose service whose tasks can share a volume.
        - Engines - preflight and the doctor warn of a Docker before 29.10.1 where
          AppArmor denies signals inside containers, as on Ubuntu 26.04.
        - Images - with ``auto_pull`` set to ``false``, which ``init`` writes, upstream
          and base images keep their digests until you name another tag or pass ``--pull``.
          The doctor reports newer ones.
        - Init - it prefers a Compose file for production, and makes a missing env
          file from its example, with random passwords. It ends with the lint and
          the public ports. With ``--host``, it fails if a release would be rejected.
        - Lint - it rejects PostgreSQL 18, or ``postgres`` without a version, with
          a mount at ``/var/lib/postgresql/data``.
        - Lint - it warns of development settings, a wrong site address, public admin
          consoles, a database without a version, and a volume that hides built files.
          For a Compose file, it no longer reports ``restart``, ``depends_on`` or
          bridge networks.
        - Manual - it is shorter, and has a reading order from the first deploy to
          three servers. Renamed pages redirect.
        - Output - ``init`` warns of a ``.env`` that git ignores and the Dockerfile
          copies into the image.
        - Output - a release's summary gives a server's inventory name if its host
          name differs.
        - Output - with several stacks, ``apply`` reports a stack's failure at once,
          and the full cause at its end.
        - Plugins - ``ansible-doc`` marks those that only the collection should call
          as ``[INTERNAL]``. They keep their options and results.
        - PostgreSQL - a new cluster has WAL segments of 4 MiB, so a former primary
          has less to copy. In every cluster, a switchover sends the rest of its segment
          before it ends the sessions.
        - Releases - a release is rejected if a variable of the running stack is no
          longer set, as in a clone without ``.env``. An explicit empty value passes.
        - Releases - an edit goes live sooner, and the run prints ``live`` at that
          moment. You can delete the new caches at any time, ``~/.cache/monsterstack/bytecode``
          on the controller and ``/var/cache/monsterstack-swarm`` on the manager.
      release_summary: "A second application, staging, nightly backups and the move\
        \ to a PostgreSQL with failover now take one command each.\n``init`` prepares\
        \ a laptop's Compose file for a server, and each release checks that the site\
        \ responds.\n\nYour commands, variables, projects and backups keep working.\
        \ To upgrade:\n\n1. Run ``monsterstack backup`` with the version that you\
        \ have, and install this one on all controllers.\n2. If two projects share\
        \ a cluster, first give each a ``project_name``, as ``docs/upgrading.md``\
        \ describes.\n3. Run ``monsterstack apply --dry-run``, and then ``monsterstack\
        \ apply``. That restarts no task.\n4. Run ``monsterstack doctor``. It names\
        \ the updates that wait, and the routes that would fail a release.\n5. In\
        \ a project, run ``monsterstack init .``, which adds the secrets to ``.dockerignore``.\n\
        6. Add ``auto_pull: false`` to ``definition.yml``, so that a deploy upgrades\
        \ no database.\n7. With Let's Encrypt, run ``monsterstack deploy --stack edge\
        \ --tag NEW``.\n8. With the bundled PostgreSQL, run ``monsterstack deploy\
        \ --stack postgres --tag NEW``, and add ``--data lost`` to your recovery steps.\n\
        9. With nightly backups, leave room on the nodes for a dump of each database,\
        \ and run a backup and a drill.\n   Without them, run ``monsterstack add-backups\
        \ REPOSITORY``.\n\n``docs/upgrading.md`` has the details, and the new rules\
        \ that can reject a release.\n"
      security_fixes:
        - Engines - a new engine gets the package ``apparmor`` if the kernel has AppArmor.
          Without it no container is confined. Run ``monsterstack audit`` to find
          such nodes.
        - Init - it adds the vault password, the credentials, the backups and ``artifacts/``
          to ``.dockerignore``. Your own ``docker build`` could copy them. Run ``monsterstack
          init .`` in an older project, and replace the secrets if you have pushed
          such an image.
        - Lint - ``--render`` masks the values from vaults, env files and ``NAME_env``,
          unless you pass ``--render-secrets``. Delete the files that you rendered
          earlier.
    fragments:
      - 1.1.0.yml
      - add-backups.yml
      - failed-stack-and-host-names.yml
      - move-database.yml
    release_date: '2027-01-03'
  1.2.0:
    changes:
      bugfixes:
        - A MySQL snapshot that is restored into another version has working accounts.
          For MySQL 9, accounts with ``mysql_native_password`` get a new hash if the
          service knows their password.
        - A release cannot return to a moved database's outdated volume with renamed
          clients, or after a teardown.
        - A release whose env file on the disk differs from the vault's copy now names
          the variables in its last lines, also when nothing else changes. In a terminal
          it asks which copy to use; ``--yes`` keeps the vault's.
        - A run that got Ctrl-C while it renewed its lock left that lock until it
          expired.
        - A route's ``path`` ends at a segment, so ``/blog`` no longer takes ``/blogroll``.
          Add a route for each such address that you need. Routes with ``users`` or
          ``allow`` keep all their addresses.
        - A run from an older clone or branch no longer ends or weakens the backups,
          PostgreSQL's repository, the alert receivers, the firewall, autolock, security
          updates, the virtual IP or the edge's certificates and limits. Preflight
          rejects it with the check ``older-checkout``. Deleting a setting still ends
          it. In a shallow clone, write the value that the message names instead.
        - After the only manager's address has changed, the doctor tests the new address,
          and no longer advises removing that node.
        - An env file whose lines end with CR alone is read line by line.
        - An open route whose ``path`` ends with a slash no longer outranks the routes
          below it, whose login it could bypass.
        - Databases with ``postgis_tiger_geocoder`` can be created, moved and restored.
          An existing stack ``postgres`` needs a new tag for that; ``site.yml`` restarts
          no member.
        - If the first dump of a new volume fails, its files are saved. For MySQL
          without root's password, the error names the remedies.
        - PostgreSQL dumps load although an index or a generated column calls a function
          with unqualified names, or rows no longer pass a ``CHECK``. That includes
          existing snapshots, and ``postgres.yml -e do=load`` once the stack ``postgres``
          has a new tag.
        - Removing a stack's old image no longer removes the names under which another
          stack runs the same image.
        - The next release turns off the maintenance page that an interrupted move
          of a database has left.
        - The retention could remove the last snapshot of a lost server or node before
          its data had been restored, and the snapshots of another cluster in the
          same repository.
        - Vault files are read and written correctly while Ansible's ``verbosity``
          or ``debug`` is set.
        - '``add-staging`` no longer copies variables such as ``DBHOST``, ``SMTP_PW``
          or a URL with a login in ``IMAGE_STORE_URL``.'
        - '``add_backups.yml`` gives the stack ``postgres`` all host keys of an SFTP
          server, the full path of a relative folder, and the regional endpoint of
          AWS. Otherwise it says at once why PostgreSQL cannot use the repository.
          To correct an earlier setup, run it again with the same repository.'
        - '``add_backups.yml`` rejects a new repository at ``s3.amazonaws.com`` without
          ``AWS_REGION``. Write ``s3.REGION.amazonaws.com``.'
        - '``init`` changes a generated password in every place or in none, and rewrites
          the port and the repeats of the site''s address. A warning about a secret
          names every place that has it.'
        - '``init`` no longer prints two "Failed after" lines when its lint finds
          an error.'
        - '``init`` turns a writable folder below ``~`` into a volume, renames a network
          with a dot in its name, and leaves the project''s mount out of a database.'
        - '``lint`` no longer asks for confirmation with ``--recreate``, ``--old-database``
          or ``--new-credentials``.'
        - '``move_database.yml`` rejects a newer PostgreSQL or a missing extension
          before it changes anything, and its dry run checks the files that it would
          write.'
        - '``move_database.yml`` rejects a variable that has other secrets beside
          the database''s address. It used to copy them into ``compose.postgres.yml``:
          look for secrets in an existing file, and replace any that you have committed.'
        - '``move_database.yml`` works if an index calls an SQL function with unqualified
          names.'
        - '``move_database.yml`` works if the old service has ``PGHOST`` from a shared
          env file.'
        - '``restore.yml`` says when the restored manager has a new address. Swarm
          keeps the old one, so other nodes could join but not reach it. Such a join
          is now rejected.'
        - '``site.yml`` gives new nodes the backup commands of second projects.'
        - '``start.yml`` turns off the maintenance page of an interrupted move, and
          ``site.yml`` fails instead of skipping such a stack.'
        - '``status`` counted another cluster''s snapshots as backups.'
        - '``volume restore`` could take a rehearsal server''s snapshot, skip the
          last backup of the server that it replaces, or restore the empty volume
          after a second wipe or a replaced node.'
      major_changes:
        - A stack with ``lint.strict`` is rejected too while a task that would be
          replaced has a database outside its volumes.
        - After the next ``apply``, each snapshot names its cluster, and only that
          cluster writes to its repository. Another swarm can restore from it, but
          its backups fail, and ``apply`` warns. **If your recovery steps use ``apply``,
          add ``--data lost``,** and leave it out of rehearsals. Existing clusters
          keep their repository and their snapshots.
        - Before a command replaces or removes tasks, it looks at what they wrote
          outside their volumes. A database rejects the command if ``lint.errors``
          lists ``container-database``, as in new projects. Other projects get a question
          in a terminal, and otherwise a warning. Other data gets a warning. The doctor,
          the nightly backup (after the next ``apply``) and ``result.json`` report
          the same. The label ``monsterstack.swarm.disposable`` names paths that may
          be lost.
      minor_changes:
        - A backup loads a database's dump after each change of its schema or server
          version, and once after this upgrade. The node needs disk space and memory
          for a second server. If the load fails, the backup fails and saves the database's
          files too.
        - A failed move returns to the old database only if PostgreSQL shows that
          the copy is unchanged. After a write by a client, a worker or a job, the
          stack stays on the new database, and the same command completes the move.
        - A job in the override file makes a volume that replaces a folder writable
          for the service's user.
        - A long push shows how many bytes it has sent.
        - A release no longer waits while the nodes remove old images.
        - A release records its git commit. A deploy from a checkout that lacks that
          commit warns before it builds.
        - Many error messages use plainer words.
        - SQLite databases in volumes and included host paths are backed up consistently,
          and the drill checks their integrity. The node needs disk space for a copy
          of each database that has changed.
        - Stacks with the same build, such as production and staging, build its image
          and upload its layers once.
        - The Python library in ``plugins/module_utils`` and ``plugins/plugin_utils``
          has packages that are named after features. The import paths of 1.1 still
          work. The library is internal from now on.
        - The commands ``monsterstack env list``, ``set``, ``unset`` and ``edit``
          change the values that releases read, in the vault or on the disk, for a
          stack or its staging.
        - The key ``lint.errors`` of ``definition.yml`` lists rules whose warnings
          reject a release. ``init`` and ``add`` write it.
        - The lint compares an instance with the stack that it is made from, as both
          would run. The rule ``staging-equal`` reports equal secrets, outside addresses
          and ignored files, and shared networks. It rejects the instances that ``add-staging``
          now creates, and warns for earlier ones. List what is intended under ``shared``
          in the instance's entry of ``stacks``.
        - The lint reports Traefik labels that have no effect. The rule ``route-access``
          has those that would restrict access, and is an error in new projects.
        - The route check reads the page. It warns of a redirect, link, form or script
          that points to localhost, to the container's port or to plain HTTP, and
          names the variables with that value.
        - The warnings of ``init`` are lint rules, so they are counted, and repeated
          until you correct them or list them under ``lint.ignore``. Existing projects
          may get ``secret-known``, ``secret-empty``, ``mount-dropped``, ``database-volume``,
          ``database-tables``, ``env-unread``, ``env-built`` and ``network-external``.
          ``strict`` raises none of them.
        - '``--snapshot`` and ``--to-time`` take the same forms of time, including
          all that the lists print.'
        - '``-e force=true`` no longer returns a stack to the volume that ``move_database.yml``
          left behind. Name the service instead: ``-e old_database=db``.'
        - '``backup.yml``, ``maintenance.yml``, ``restart.yml`` and an engine restart
          by ``site.yml`` name the services that will stop, and ask in a terminal.
          The command also asks before ``maintenance-page on``, ``volume import``
          and ``postgres --before-release``. Runs without a terminal go on as before.
          A script in a terminal needs ``--yes``, or ``</dev/null`` with ``ansible-playbook``.'
        - '``deploy`` sends and builds changed sources while preflight and the lock
          go on. A rejected run tags and pushes nothing, and an interrupted run cancels
          its build.'
        - '``env set``, ``env unset`` and ``env edit`` name the variables that they
          change.'
        - '``export-credentials`` also encrypts ignored files that a service mounts,
          such as ``.env.production``, and releases then read those copies. It names
          the other ignored files that a clone needs. ``add-staging`` gives staging
          its own copies; run it again for an earlier instance.'
        - '``init`` and ``add`` keep what an application stored, read or shared through
          a mount of its sources. A data folder becomes a volume, and a file that
          the image lacks stays mounted. A database among the sources stops them (``mount-data``).
          Existing projects get that finding as a warning. Follow it before the next
          release, which would delete the data.'
        - '``init`` closes the ports of helpers without a login, and names the other
          Compose files. The lint names the file in which Laravel, Symfony, Django
          or Express must trust the edge.'
        - '``init`` lists ``/stacks`` in ``.dockerignore``, so an edit of an override
          file causes no build. In an existing project, add that line yourself; the
          next ``deploy`` then builds once.'
        - '``monsterstack --help`` and ``help.yml`` group the commands by task. Each
          command''s help has examples, and leaves out the options that have no effect
          on it. Those options are still accepted.'
        - '``monsterstack recover --rehearsal`` recovers a copy on a spare server.
          That swarm only reads the repositories, runs no scheduled jobs, sends no
          alerts and orders no certificates, also after a later ``apply`` or ``deploy``.
          Version 1.1.0 does not know rehearsals, so do not run it against one.'
        - '``monsterstack recover`` (``recover.yml``) brings a project back on empty
          servers from git, the vault password and the nightly backups, with the bundled
          PostgreSQL. No stack starts before its data is back, and an interrupted
          run resumes. It also moves a cluster to another provider.'
        - '``monsterstack volume keep`` moves the data in a running or ended task''s
          container into volumes. It adds them to the override file, copies the data
          with its owners, and releases.'
        - '``move_database.yml`` starts the proxy and stops the workers while the
          site runs, and reopens the site as soon as the new tasks respond. The release''s
          ``result.json`` has the copy''s duration under ``database_copies``.'
        - '``status``, ``doctor``, ``ps``, a release''s progress and summary, and
          a drain call a node by its name in the inventory instead of its host name.
          That includes ``node`` and ``missing`` of ``ps --json``, and the messages
          in ``result.json``.'
        - '``volume restore`` takes ``--from-cluster``, and ``volume backup list``
          shows each snapshot''s cluster. If several clusters or copies of a volume
          qualify, the restore lists them and changes nothing.'
        - '``volume_backup_drill_schedule`` is ``Sun 05:00`` by default, and ``site.yml``
          says so when it starts that timer. A drill downloads the newest snapshots;
          ``""`` turns it off. It leaves disk space, memory and processors to the
          applications.'
        - '``volume_backup_read_only`` lets a cluster restore from a repository without
          timers or any write to it.'
      release_summary: 'A release no longer deletes data outside volumes unnoticed,
        backups prove that they load, and ``monsterstack recover``

        brings a lost server back. ``monsterstack env`` changes secrets, and ``move-database``
        pauses the site for less time.


        Your commands, variables, projects and backups keep working. To upgrade:


        1. Run ``monsterstack backup`` with the version that you have, which stops
        a single server for about a minute. With the stack ``postgres``, also run
        ``monsterstack postgres backup``. Install this version on all controllers.

        2. Run ``monsterstack apply --dry-run``, and then ``monsterstack apply``.
        That restarts no task.

        3. Run ``monsterstack doctor`` before the next release. If it finds data outside
        volumes, run ``monsterstack volume keep``.

        4. Add ``lint: {errors: [container-database, mount-data, route-access]}``
        under ``stack_definition`` in ``definition.yml``.

        5. Replace your recovery steps with ``monsterstack recover``, or add ``--data
        lost`` to their ``apply``.

        6. Leave disk space and memory on the nodes for a second database server,
        in which backups test their dumps.

        7. With the stack ``postgres``, run ``monsterstack deploy --stack postgres
        --tag NEW``. If its backups are on SFTP or AWS, also run ``monsterstack add-backups``
        again with the same repository.

        8. After ``move-database``, look for secrets in ``compose.postgres.yml``,
        and replace any that you have committed.

        9. Add ``--yes`` to scripts that run in a terminal.


        ``docs/upgrading.md`` has the details and the new rules.

        '
    fragments:
      - 1.2.0.yml
      - container-data.yml
      - database-move-pause.yml
      - database-move.yml
      - early-build.yml
      - env.yml
      - help.yml
      - init-keeps-data.yml
      - older-checkouts.yml
      - packages.yml
      - proven-backups.yml
      - recover.yml
      - rented-repositories.yml
      - restore-new-address.yml
      - routes.yml
      - snapshot-clusters.yml
      - volume-keep.yml
    release_date: '2027-01-04'
