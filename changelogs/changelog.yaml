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
        - A route's ``path`` ends at a segment, so ``/blog`` no longer takes ``/blogroll``.
          Add a route for each such address that you need. Routes with ``users`` or
          ``allow`` keep all their addresses.
        - A run from an older clone or branch no longer ends or weakens the backups,
          PostgreSQL's repository, the alert receivers, the firewall, autolock, security
          updates, the virtual IP or the edge's certificates and limits. Preflight
          rejects it with the check ``older-checkout``. Deleting a setting still ends
          it. In a shallow clone, write the value that the message names instead.
        - A run that got Ctrl-C while it renewed its lock left that lock until it
          expired.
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
  2.0.0:
    changes:
      breaking_changes:
        - 'A ``deploy`` without a tag builds edited sources under an automatic tag
          in every stack, so it is never green with the old code. To release only
          the stack file, run ``apply``. With ``auto_tag: false``, edited sources
          are rejected until you name a tag.'
        - A bundled stack keeps every image that the inventory does not name until
          ``deploy --pull``, so no new default migrates a database unasked. The key
          ``former_images`` is gone; delete it from a copied definition.yml.
        - A database in a writable mount is no longer sent as a read-only config,
          where writes fail. Its folder is data, and a single file is an error (``mount-data``).
          If the service only reads the database, add ``:ro`` before the next release.
        - A dollar that cuts a value short is rejected (``env-dollar``), so the password
          ``k7$Rt9`` no longer becomes ``k7``. If a database was created with the
          short value, write that value.
        - A first release is rejected if a public service's signing key or administrator's
          password is empty, an example's or a placeholder (``secret-public``), so
          nobody can log in with it. ``init`` generates those that come from an env
          file. Run ``monsterstack env set NAME``. An offline lint cannot tell that
          a stack runs, so add ``-e skip_checks=secret-public`` to an older ``ci/lint``.
        - A generated registry password is hashed at bcrypt's lowest cost, which makes
          every push and pull faster. A chosen password keeps cost 10. The next ``apply``
          restarts the registry once. Version 1 then rejects the password, so upgrade
          every controller and pipeline.
        - A hook no longer sees the undocumented variables ``stack_images``, ``stack_settings``
          and so on. Read the variable ``hook``.
        - A mount that a ``!reset`` or ``!override`` list of ``init`` lacks now arrives,
          so its data is kept. If you may have left it out on purpose, ``volume-overridden``
          rejects the release. Add the printed entry, or list the rule under ``lint.ignore``.
        - A new volume no longer starts empty while its local folder has a database
          or untracked files (``data-not-imported``). Answer the question, run the
          printed ``volume import``, or pass ``--skip-checks data-not-imported``.
        - A plain stack file gets a named volume at each ``VOLUME`` of an image, for
          a service with one replica, so its data survives a new task. The manager
          pulls the image to read it. A running service gets the volume with its next
          change. If that release is rejected for the task's files, run the ``monsterstack
          volume keep`` that it prints.
        - 'A preview or another instance without a vault file gets values of its own,
          by the rules of ``add-staging``, so its migration cannot reach production''s
          database. The rule ``env-shared`` is gone, and a running instance is rejected
          before its values change. To keep them, add ``shared: [.env]``, with the
          file''s path from the project''s folder, to its entry in ``stacks``.'
        - A range under ``allow`` leaves out Docker's default gateways, ``172.17.0.1``
          to ``172.31.0.1``, so it no longer admits every IPv6 client. If containers
          call such a route on their own node, and all IPv6 clients may do so too,
          add the gateway as a single address.
        - A release asks once whether production gets an edit of an env file that
          the vault has, and is rejected without an answer (``env-vault``), so a replaced
          key cannot stay live unnoticed. Run ``monsterstack env import`` or ``monsterstack
          env ignore`` once.
        - A release fails if a service serves ``localhost`` and rejects its route's
          name, so a host filter is no longer green. Allow the name, or give the route
          ``expect``.
        - A release from a clone that lacks the running release's commit asks, and
          is rejected without an answer, so it no longer undoes a colleague's work.
          Run ``git pull``, or add ``--skip-checks stale-clone``.
        - 'A release is rolled back if a route that responded now gives 400, 403,
          an endless redirect or a redirect to localhost, so a broken site no longer
          stays. If the response is right, give the route ``expect: STATUS``.'
        - A release requests a missing path of each public route, so no site goes
          live with a debug page, whatever turns it on. It rolls back, and a first
          release loses that service's routes. Follow the printed remedy, or list
          ``route-debugger`` under ``lint.ignore``.
        - A release that would open a closed port, as after a route's login is deleted,
          is rejected, so no site appears in plain HTTP. To open the port, add the
          line with ``public_ports`` that it prints.
        - A route below a guarded path with a trailing slash now gets its requests,
          so ``/admin/`` no longer switches off the ``allow`` of ``/admin/billing``.
          If the inner route also needs the outer one's ``users`` or ``allow``, repeat
          them there.
        - 'A route with 5xx or an endless redirect fails every run until it responds,
          also in a first release, so a green run means a working site. The release
          stays. If the response is right, give the route ``expect: STATUS``.'
        - 'A service no longer starts without a setting that it needs. A new ``privileged``,
          ``devices``, ``pid`` or ``security_opt`` with a profile is rejected, and
          so are a new ``tmpfs``, ``shm_size`` or ``network_mode`` that cannot be
          translated, a second YAML document and an unknown tag. With ``dialect: compose``,
          this holds for the ``security_opt`` of a running service too. Remove them.'
        - A service with the official ``mongo`` image is dumped, drilled and restored
          like PostgreSQL and MySQL, because a copy of its files may not open. If
          the backup cannot log in, set ``MONGO_INITDB_ROOT_USERNAME`` and ``MONGO_INITDB_ROOT_PASSWORD``.
        - A stack's new overlay networks are encrypted, also the implicit ``default``,
          so that queries do not cross the Internet as plain text. Let ESP pass between
          the nodes, or set ``swarm_encryption`` to ``false``.
        - A task that could not be scanned for such data, as on an unreachable node
          that Swarm still uses, rejects these commands too, so that unseen files
          are not deleted. Make the node reachable, or add ``--skip-checks container-data``.
        - 'A worker that has exited with 0 is started again by the next release, and
          by itself if its Compose service has no ``restart``. A script that outlasts
          its release may therefore run a second time. Give it ``restart: "no"``.'
        - An archive has a tested dump in place of a running database's files, which
          may not open, and a consistent copy of each SQLite database. Earlier archives
          still open. Install version 2 on every controller that restores a new one.
        - An ended task no longer counts as a replica, so a worker that is down shows
          as a problem. A script that has done its work shows as ``completed``, with
          0 of 0 tasks in ``result.json``. Read its ``verdict`` instead of ``running``.
        - An instance's ``domain`` also moves the routes for subdomains of the first
          host, so that a staging site calls its own API. Point those names to the
          servers.
        - Backups - they run hourly by default, so a dead server costs at most an
          hour of writes, and the last 24 are kept. Their ``before`` commands run
          as often. For nightly backups, set ``volume_backup_schedule`` to ``"02:30"``.
        - Corrected settings, including hardening, arrive with ``apply`` and no longer
          wait behind the label ``monsterstack.swarm.deferred``. ``apply --dry-run``
          names the services that change. Delete that label and ``deferred-while``
          from your own stack files.
        - Data that a task wrote outside its volumes rejects every command that would
          replace or remove the task, in every project (``container-data``, ``container-database``),
          and is an error in ``doctor``. Uploads are thus no longer deleted with a
          warning. Run ``monsterstack volume keep``, or name the paths in the label
          ``monsterstack.swarm.disposable``.
        - Doctor - it fails for data without a backup, so that a pipeline notices
          it. Run ``add-backups``, or set ``volume_backup_declined`` to ``true``.
        - Edge - a request that matches no route gets the maintenance page with status
          503 instead of 404, so clients and search engines try again while the edge
          starts and during a recovery. Change checks that expect 404.
        - 'Env files and secrets'' files that git ignores enter no build, so no image
          has or serves them. If a service may need one, the release is rejected by
          ``env-built``: pass the file with ``env_file``, or add ``!.env`` to ``.dockerignore``.'
        - Every release of a project from ``init`` leaves out the mounts of sources,
          so later mounts and later services with ``.:/app`` work. To keep a mount
          of sources, list it in ``compose.server.yml``.
        - 'Every release withholds the ports of databases and consoles, ports bound
          to one address and ports that bypass a route''s login, so none is public
          by accident. With ``dialect: compose``, every port is withheld unless definition.yml
          opens it. If a running service publishes such a port, its next release is
          rejected: add the line ``public_ports: {SERVICE: [PORT]}`` that it prints.'
        - 'Ignoring ``volume-moves`` or ``bind-moves`` no longer removes pins, which
          also freed databases. Both rules are notices now. Replace the entry in ``lint.ignore``
          with ``cache: true`` for each volume that may be left behind. The module
          ``stack_release`` has lost its option ``ignore``; delete it.'
        - New nodes install security updates every night, because ``docker_engine_security_updates``
          is ``auto`` by default. Nodes of an existing swarm keep their setting. Set
          it to ``unmanaged`` to leave new hosts alone too.
        - Nodes - ``node replace`` and ``node remove --dead`` restore a dead server's
          volumes from the backup before their services start, also with ``--data
          lost``. That option now only lets data without a backup start empty. Drop
          it, and the ``volume restore`` after it, from your scripts.
        - Notifications - after ``apply``, the receivers also hear of failed backups
          and of routes and services that stay down, without the monitoring stack.
          Let a webhook accept documents with the key ``problem`` in place of ``release``.
          An entry ``heartbeat`` covers a dead server.
        - 'Ports 25 and 53 are no longer newly published through the routing mesh
          (``port-mesh``), where a mail or DNS server would trust every client. Publish
          them with ``mode: host``.'
        - 'Several replicas that write to a local volume, and services that write
          to a host folder, are pinned to one node, so that none starts with a part
          of its data. A folder on a network mount is not pinned. To let a service
          move, set ``cache: true`` for the volume or the path under ``volumes`` in
          definition.yml.'
        - The checks ``older-checkout`` and ``stale-clone`` reject a run if git cannot
          read the project's repository, and ``older-checkout`` no longer takes a
          weaker value in a shallow clone for a deliberate change. An old checkout
          can thus no longer shorten the backups' retention. Follow git's message,
          or run ``git fetch --unshallow``.
        - The command ``recover`` rejects ``--snapshot``, ``--from-cluster`` and ``--existing
          replace`` for stacks that it has already released with other data, instead
          of ignoring them. Use ``monsterstack volume restore``.
        - The doctor fails for a stack's unencrypted network with tasks on several
          nodes (``network-plain``). No release recreates such a network by itself.
          Run the command that the doctor prints.
        - The guesses ``route-tls``, ``route-scheme``, ``database-tables`` and ``network-external``
          are gone, because a release observes redirect loops, plain links, 5xx and
          missing networks in any application. Take these names out of ``lint`` in
          definition.yml.
        - The new rule ``data-abandoned`` rejects a release in which a renamed service
          or volume would start empty, or replicas would leave a part of their data
          on another node. Add the ``name`` that the message prints, or pass ``--skip-checks
          data-abandoned``.
        - The new rule ``database-version`` rejects PostgreSQL, MySQL, MariaDB and
          MongoDB on the data of another major version, which they cannot open or
          convert for good. Keep the old tag, or follow "A database's major upgrade"
          in docs/common-applications.md.
        - The rule ``secret-known`` includes ``secret-empty``, and no longer searches
          the code for keys, where it missed most; ``init`` says so. Delete ``secret-empty``
          from ``lint.ignore``.
        - The rules ``port-address``, ``port-loopback``, ``port-database``, ``port-console``
          and ``route-open`` are replaced by ``port-withheld`` and ``port-undeclared``.
          Delete them from ``lint.ignore``.
        - The scheduled backup saves the files that tasks wrote outside their volumes,
          and fails if it cannot scan or copy them. They now survive a lost server.
          Run ``monsterstack apply``, and add ``STACK.container-data`` to ``volume_backup_exclude``
          if you do not want them.
        - The scheduled backup takes every host folder that a service writes to, and
          ``volume restore`` brings it back with its stack, so a green backup no longer
          lacks uploads. Add a large folder that you do not need to ``volume_backup_exclude``.
        - 'Two roles have the names of their playbooks: ``survey`` is ``preflight``,
          and ``recovery`` is ``recover_quorum``. In playbooks of your own, change
          the prefixes of their inputs and results in the same way, as in ``preflight_lock``.'
        - Unquoted variables, labels and build arguments keep their text, so ``01234``
          no longer becomes ``668``, nor ``True`` ``true``. If ``env-number`` rejects
          a release, put the running value in quotes.
        - 'With ``auto_pull: true``, a service with data keeps its image, so that
          no deploy upgrades a database by accident. Run ``monsterstack deploy --pull``
          to update it.'
        - 'With ``dialect: compose``, the ports 25, 465, 587 and 53 under ``public_ports``
          are published in mode host, so that a mail or DNS server does not trust
          every client. On several nodes, point clients to the service''s node.'
        - 'Without ``dialect: compose``, a new value in an ``env_file`` that Compose
          reads differently is rejected, so ``DEBUG="False"`` no longer arrives with
          its quotes by accident. Running values stay. Set the value with ``monsterstack
          env set``.'
        - Without the edge, the stacks ``monitoring``, ``map`` and ``portainer`` publish
          no port, so no login crosses the network as plain HTTP. Add ``edge`` to
          ``stacks``, or run the ``monsterstack forward`` that ``apply`` prints.
        - '``--force`` skips no check that protects data or access, so an option that
          was typed for a host''s clock cannot also start an empty database. That
          includes ``database-in-use``, ``edge-certificates``, ``pin-label``, ``shared-storage``
          and the bold rules in docs/lint.md. Pass ``--skip-checks NAME`` instead.'
        - '``ansible.cfg``, definition.yml, the inventory and ``artifacts/`` stay
          out of every stack''s build contexts, so a run causes no rebuild. If an
          image needs them, add ``auto_tag: false``.'
        - '``auto_pull`` is off by default, so no deploy upgrades a database unasked.
          Update images, also those of the bundled stacks, with ``deploy --pull``,
          or add ``auto_pull: true`` to definition.yml.'
        - '``database-replicas``, ``database-volume``, ``volume-external``, ``volume-unknown``
          and ``start-first`` under ``volume-writers`` are errors for what a release
          would newly do, because each loses or splits data. Follow the remedy in
          the message, or name the rule under ``lint.ignore``.'
        - '``database-wipe`` rejects a command that empties the database at each start
          or in a job, such as ``migrate:fresh``. Remove the command; for a demo,
          list the rule under ``lint.ignore``.'
        - '``dialect: compose`` implies ``backup_all`` and ``print_url``, so an archive
          has every volume. To archive only the listed volumes, add ``backup_all:
          false``.'
        - '``env`` changes only the vault, so a live key never replaces the test key
          in a laptop''s ``.env``. Its first change creates the vault file, and a
          vault password if the project has none. Give colleagues and pipelines that
          password.'
        - '``init NAME`` writes a Compose application, so the example runs with ``docker
          compose up`` and has the layout of every other project. In a new project,
          edit ``compose.yml`` instead of ``stacks/NAME/docker-stack.yml``. Existing
          projects need no change.'
        - '``init`` and ``add`` change less of what a Compose file states. They keep
          a development command and its variables, Traefik''s options, an external
          network and a mount of ``/path/to``. The lint or the release names a development
          server, a debug page, plain links, a missing network and a missing folder.
          Follow that message.'
        - '``init`` and ``add`` no longer read the settings of nginx and Caddy, so
          a misread file cannot remove a proxy or hide a service from the checks for
          debuggers and known keys. These checks cover every service beside a routed
          proxy, except databases. The proxy stays, and a release reports its redirect
          loop. Let it serve plain HTTP. Existing override files work as before.'
        - '``lint --render-secrets`` lets git ignore its file, and rejects a file
          that git tracks, so no commit gets the secrets. Name a file in ``artifacts/``.'
        - '``move-database`` is rejected if it would take a database out of the backups.
          Set ``postgres_env.REPOSITORY`` first.'
        - '``rollback.yml`` returns to the previous release, as ``monsterstack rollback``
          does, so it also undoes a change of settings. To go further back, add ``-e
          release=N``.'
        - '``route-access`` is an error in every project, so a login in labels without
          effect no longer leaves a site open. Give the route ``users`` or ``allow``.'
        - '``route-debugger`` rejects a debugger or a framework''s debug mode on a
          public route, which shows code and secrets. Turn it off, or give the route
          ``allow`` or ``users``.'
        - '``site.yml`` closes Swarm''s ports and the registry to everybody but the
          nodes, over IPv4 and IPv6, so that no stranger can send packets into an
          overlay network. List other clients of the registry, and machines that you
          join by hand, in ``docker_engine_swarm_ports_from``.'
        - '``staging-equal`` is an error for every instance, and ``staging-shared``
          also rejects a new read-only mount, so no instance gets a secret, volume
          or folder of production. List what is intended under ``shared`` in its entry
          in ``stacks``.'
        - '``swarm_repair_endpoints`` is on by default, so a task that Swarm''s network
          has lost gets traffic again. The next run installs the timer. To do without
          it, set ``swarm_repair_endpoints: false``.'
        - The controller needs Python 3.14 or newer and ansible-core 2.22, the releases
          that get fixes longest. The nodes need nothing new. Install the command again
          with ``pipx install --force``. In a project with a pipeline, renew ``requirements.txt``
          and ``constraints.txt`` with ``init``, and set the pipeline's Python to 3.14.
          That Ansible masks each value of a vault in all output, so move ordinary settings
          out of your own vault files.
        - '``tmpfs``, ``shm_size``, ``network_mode``, ``!reset`` and ``!override``
          work in plain stack files, so a port that a later file resets is closed.
          Remove those that your services must not get.'
        - '``volume backup`` and its drill cover the stack ``postgres``, and fail
          if that has no repository, so that a green run has all data. Set ``postgres_env.REPOSITORY``.'
        - '``volume keep --task ID`` decides only conflicts, so the files of the other
          tasks and those in the volume are no longer lost from the site. To leave
          a path out, add it to the label ``monsterstack.swarm.disposable``.'
        - '``volume-hides`` rejects a build whose changed files a volume would hide,
          so no release is green with old code. Follow the printed remedy, or pass
          ``--skip-checks volume-hides``.'
      bugfixes:
        - A Redis whose data a release keeps in a volume no longer gets the notice
          that it has none.
        - A SQLite file that is included or mounted without its folder is backed up
          with the rows in its WAL.
        - A backup leaves out a repository inside an included folder, and a restore
          never overwrites the repository.
        - A backup saves a stack's databases before its files, so that restored rows
          do not name missing uploads.
        - A build's log is masked like a task's, so its arguments and secrets no longer
          appear on the screen, in ``result.json`` or in ``junit.xml``.
        - A failed release prints a crashed task's log once, and lists the services
          that were rolled back once.
        - A range under ``allow`` also leaves out a node's gateway from an address
          pool other than Docker's default.
        - A read-only mount from the home folder can be dropped in ``compose.server.yml``
          without a further error.
        - A rehearsal no longer takes production's virtual IP.
        - A release no longer waits for an unchanged service whose node dies meanwhile.
          The run fails, and the release stays.
        - A release that is rejected after the nodes were inspected no longer ends
          with an internal error of Ansible.
        - A run works through another manager if the first one's disk is full.
        - A service that does not run as root can write to a new volume whose folder
          its image lacks, such as in staging or after a recovery. A release creates
          such a volume with the mode 0777.
        - A variable without a value causes no warning if an override file replaces
          the value that has it.
        - A vault, Compose file or ``ansible.cfg`` that root rewrites keeps its owner.
        - Alerts name ``monsterstack`` commands, which work in a project.
        - An engine keeps its image store when ``docker_engine_config`` sets other
          ``features``.
        - Backups - a restore to a time during a backup no longer combines its dump
          with the files of the backup before.
        - Ctrl-C at a question of ``init`` or ``add`` ends the command, and ``--yes``
          asks nothing.
        - Images on standby no longer fill the disk of containerd's folder, and the
          manual's move to another disk includes that folder.
        - Nodes - after the loss of the registry's server, services could not start
          on other nodes. The new registry now gets the images of the running and
          the previous releases from the nodes, and the others are built again.
        - Releases - a release is rejected if the scan for files outside volumes fails
          after the build.
        - Session files of PHP and Flask, and the files of ``mongosh`` and of Portainer's
          agent, no longer count as data.
        - Status and the doctor count a global service's task that cannot start, list
          a route whose service has no task, and say when the node of a missing PostgreSQL
          member is down or has left. Status names a full disk.
        - The ``volume keep`` command that ``mount-dropped`` prints adds the volume
          even if no task has data yet.
        - The check ``older-checkout`` follows symbolic links in the inventory, and
          works in a git hook.
        - The command ``env set`` and the rule ``task-rejected`` reject a variable
          of 128 KiB or more, and ``env`` names a file that is too large.
        - The command ``init`` lists the Compose files in ``.dockerignore``, so that
          their edits need neither a build nor the registry.
        - The command ``recover`` called an empty PostgreSQL restored after one restart.
          A further run now deletes the empty cluster that the recovery has created,
          so a corrected repository needs no reinstallation.
        - The command ``recover`` ignored ``--snapshot`` after a failed release. It
          now restores that stack again.
        - The command ``recover`` rolled back a live volume of one stack when it recovered
          another stack that mounts it.
        - The command ``recover`` took a server whose engine was stopped or locked
          for an empty one, and turned its backups off. It now rejects such a server,
          and a further run turns the timers of an affected one on again.
        - The command works with ``LC_ALL=C``.
        - The doctor's estimate of a node's failure includes the quorum of PostgreSQL's
          etcd, and no longer advises a second node for a service with local data.
        - The drill no longer calls the file of a newer SQLite damaged.
        - The error for a mount of the whole project has the lines to write, also
          in a later lint.
        - The output of completed and scheduled jobs, of health checks and of failed
          hooks is masked like a task's log.
        - The release after ``env unset`` is no longer rejected as ``env-lost``.
        - The rule ``image-platform`` also checks images that BuildKit 0.31 or newer
          has built.
        - The run after an interrupted release judges the routes and services against
          the last good release. It recorded a release that responded with 500 as
          good.
        - Verbose output no longer has the environment values of a release or of its
          rollback.
        - With the containerd image store, the default of Docker 29, an image that
          several services or stacks share keeps its base, no longer restarts an unedited
          service, and is removed when its last stack retires it.
        - '``--force`` no longer starts a service that an unfinished ``volume keep``
          has stopped.'
        - '``bind-written`` names a writable mount of a file such as ``.env``, which
          becomes a read-only config.'
        - '``env set`` stores any value of one line in an ``env_file``, also without
          ``dialect: compose``.'
        - '``init`` rejects a ``.env``, its example, a ``.gitignore`` or a ``.dockerignore``
          that it would misread because of its encoding, and reads a Dockerfile with
          a comment in Windows-1252.'
        - '``pipx install`` gives ``ansible-playbook``, ``ansible-vault``, ``ansible-galaxy``
          and ``ansible-doc`` without ``--include-deps``, which also linked the programs
          of other dependencies.'
        - '``recover`` says what other clones and projects must change. The errors
          about a job behind a profile and about a mount of the whole project name
          their remedies.'
        - '``status`` no longer calls a cluster unhealthy for a volume whose first
          backup is not due yet.'
        - '``volume-hides`` no longer reports files that a start script or a job renews,
          as ``collectstatic`` does.'
      major_changes:
        - Backups - ``volume files``, ``volume download`` and ``volume restore-file``
          list, download and restore parts of a backup, by the application's paths.
        - Databases - ``deploy --upgrade-database`` copies a stack's PostgreSQL, or
          the bundled one, into a new major version. A rollback keeps a database's
          newer major version.
        - Staging - ``volume load`` gives an instance production's data, and keeps
          its passwords. ``deploy --rehearse`` times a migration on that data, and
          tests whether a rollback would work.
      minor_changes:
        - A build is pushed once to the cluster's registry, however many services
          use it.
        - A changed value in a committed env file causes no build, unless the Dockerfile
          copies that file. The file leaves the build's context, so such a project
          builds once more after the upgrade.
        - A job before a release, such as a migration, starts, is awaited and is removed
          in one call to the manager, instead of three. Its stack file is no longer
          written to the manager's disk.
        - A new, empty volume gets the files that git tracks in its local data folder.
        - A node that lacks a database's image pulls it to load a dump.
        - A plain stack file may have ``true`` and ``false`` without quotes under
          ``environment`` and ``labels``.
        - 'A release of new images or values, and a rollback, make two calls to the
          manager after preflight: one locks, builds and observes, and one pushes
          and deploys. ``docker_stack`` still creates a stack and changes its structure.'
        - A release removes a renamed service before its successor opens the same
          volume, without ``docker service scale``.
        - A release whose route responds with 5xx prints the end of the service's
          log, also if it does not roll back.
        - A rollback no longer logs in to the registry again.
        - A rollback, a restore, a recovery, a drain, node maintenance, a node's removal
          and ``teardown`` first save a copy of the data outside volumes on its node.
          ``volume keep`` brings it back, and ``result.json`` lists it under ``saved_copies``.
        - A routed Compose service is checked four times a second while it starts.
          The next release replaces its tasks once.
        - A running database that gets no dump is reported as unproven by the backup,
          the drill, ``volume backup list`` and ``doctor``.
        - A service whose code opens an env file or a secret's file that stays out
          of its image gets production's copy as a Swarm secret at the same path.
          A file among a web server's pages is never supplied.
        - A service without a ``failure_action`` gets ``rollback`` with its next new
          tasks, so a failed update does not stay half-way after an interrupted run.
        - After Ctrl-C, SIGTERM or a lost connection, a run names the release without
          a verdict and the command that finishes it.
        - An error in YAML names a no-break space or a Markdown fence as its cause.
        - 'An ordinary ``deploy`` or ``rollback`` prints about ten lines: what changes,
          when the site is live, warnings and the result. ``-v`` and a dry run print
          the rest, and ``result.json`` has it under ``details``. A script that read
          Ansible''s recap should read ``changed`` in ``result.json``.'
        - An unknown name under ``lint.ignore`` or ``lint.errors`` is reported, and
          rejects no release.
        - Ignored env files stay out of builds in subfolders too, and with names such
          as ``live.env``.
        - In a terminal, a release offers to keep the data outside volumes, or to
          mark it as disposable.
        - Messages, ``ps``, ``top`` and the status page show ages and sizes in the
          same units, such as ``4 days`` and ``256 MiB``.
        - MonsterStack's services lose the label ``monsterstack.swarm.release``, which
          made every new tag a change of structure.
        - PostgreSQL - ``postgres_env.POSTGRES_VERSION`` selects the major version
          of the bundled stack.
        - The command ``add`` asks which Compose files to use, as ``init`` does.
        - The command ``init`` names the variables without a value, and those with
          a server on localhost.
        - The command ``monsterstack apply --dry-run`` names every rejection at once,
          up to the first invalid file.
        - The command ``recover`` restores a stack's volumes as a part of its release,
          with at most three further runs for a cluster's owner without ``--stack``.
          The edge starts first, and production before staging.
        - The command ``recover`` restores the files that tasks wrote outside volumes,
          as saved copies for ``volume keep``.
        - The credentials folder, the folder of archives and ``artifacts/`` get their
          own ``.gitignore``, unless git tracks a file in them.
        - The doctor reports nodes whose Swarm ports are open to others (``swarm-ports``).
        - The plan names each volume that a release leaves unused.
        - The playbook ``exec.yml`` prefers a healthy task, as ``monsterstack exec``
          does.
        - The rules ``update-pause``, ``update-monitor`` and ``rollback-many`` are
          gone. ``client``, ``depends-on-missing``, ``label-unused``, ``spread-label``
          and ``health-missing`` are notices, which ``lint.strict`` and ``lint.errors``
          do not raise. The last one is only about ``start-first``.
        - The rules ``volume-renewed`` and ``bind-host`` are removed. The scan of
          containers and ``bind-missing`` decide instead.
        - The scan for such data runs until it has a result, and the manager repeats
          it after the build.
        - '``compose-built``, ``build-ignored``, ``ignored-mac-address`` and ``ignored-cgroup-parent``
          are notices.'
        - '``deploy --values-only``, which ``env`` prints, gives the running release
          new variables and secrets, without the working tree''s edits or code that
          was rolled back.'
        - '``init`` and ``add`` ask what each port becomes: the site, a path, a subdomain,
          a public port, or closed. ``--expose SERVICE:PORT=ANSWER`` gives the same
          answers. ``localhost:PORT`` in a value follows the answer, so a client and
          an API on two ports work.'
        - '``init`` and ``add`` copy production''s values into the vault, so a clone
          needs no ``.env``.'
        - '``init`` completes an existing ``.gitignore`` in every project, and ignores
          an untracked ``.env``.'
        - '``init`` keeps the encryption keys and administrators'' passwords of a
          project that has a database in a local folder, because imported data depends
          on them.'
        - '``init`` no longer guesses an address from most variables'' names, and
          leaves an address alone that is split over variables for its scheme, host
          and port.'
        - '``init`` turns ``APP_DEBUG``, ``FLASK_DEBUG`` and Django''s debug variable
          off in ``compose.server.yml``.'
        - '``init`` writes only ``dialect``, ``files`` and ``routes`` into definition.yml.
          The other keys of an earlier ``init`` can be deleted.'
        - '``releases`` shows each release''s commit and its subject, whether the
          checkout had uncommitted edits, and the names of the changed variables and
          secrets. It marks rollbacks.'
        - '``volume keep`` edits a plain stack file too, and gives the volume to every
          service that shared the folder under Compose.'
        - '``volume keep`` merges the files of running and ended tasks and of saved
          copies, from all nodes and for all services in one run. It asks only about
          conflicts, never mixes the files of a database, and sets the other versions
          aside.'
        - '``volume restore container-data`` brings the backup of files outside volumes
          back as saved copies, which ``volume keep`` merges.'
      release_summary: Version 2 rejects a command that would lose data or leak a
        secret, where 1.2 warned. One command replaces a dead server with its data,
        a release is live sooner, and backups also serve for single files, staging
        and rehearsals. Stored data opens as it is. Follow docs/upgrading.md.
      removed_features:
        - A definition in ``stack.yml`` is rejected. Rename it to ``definition.yml``.
        - The Python library no longer has the import paths of version 1.1. It is
          internal.
        - The names that version 1 deprecated are removed, so each job has one name.
          The next entries give their replacements.
        - The playbooks ``survey.yml`` and ``command_line.yml`` are removed. Import
          ``preflight.yml`` and ``options.yml``.
        - The plugins that ``ansible-doc`` marked ``[INTERNAL]`` are private or removed,
          so it lists only those that the manual shows. Run the playbooks instead,
          which add preflight and locks.
        - The role input ``stack_login`` is removed. Include ``login.yml`` of the
          role ``registry`` before the role ``stack``.
        - '``stack_verdict`` has no options ``settle``, ``interval``, ``max_failures``
          and ``log_lines``. Delete them from your tasks; the defaults apply.'
    fragments:
      - brief-deploy.yml
      - complete-backups.yml
      - container-data.yml
      - containerd-store.yml
      - corrections.yml
      - data-placement.yml
      - dead-server.yml
      - defaults.yml
      - fewer-guesses.yml
      - force.yml
      - jobs-in-one-call.yml
      - leaks.yml
      - mounts.yml
      - noise.yml
      - observed-routes.yml
      - old-names.yml
      - ports.yml
      - private-cluster-traffic.yml
      - production-values.yml
      - recover.yml
      - registry-requests.yml
      - release-calls.yml
      - secrets.yml
      - true-status.yml
      - true-verdicts.yml
      - typed-values.yml
      - units.yml
      - upgrade-steps.yml
      - using-backups.yml
      - volume-keep.yml
    release_date: '2027-01-06'
