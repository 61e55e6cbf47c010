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
        - PostgreSQL - if you run it from a checkout before 1.0, release it with a new tag,
          and then the stacks that use it. Proxies then find a primary that Swarm's
          DNS lacks, replicas catch up after repeated failovers, and restores accept
          more schemas and are not cut off after 30 minutes.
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
