---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: >-
        The first version. It turns bare Linux hosts into a highly available Docker Swarm and runs your stack files on it.
        If you used a development version, read ``docs/upgrading.md``.
      major_changes:
        - Backups - nightly restic backups with drills and single-volume restores; encrypted archives of the cluster; quorum recovery.
        - Cluster - ``site.yml`` installs Docker, forms the swarm and runs a private registry, with optional firewall and autolock.
        - Diagnostics - a status page, merged logs, a doctor that tests the network, and a CIS Docker Benchmark audit.
        - HTTPS - a Traefik reverse proxy with Let's Encrypt or a private CA, and a virtual IP with failover.
        - Lab - ``bin/demo`` runs a cluster on virtual machines or containers on one computer.
        - Monitoring - stacks for Prometheus, Alertmanager and Grafana, a live map of the cluster, and Portainer.
        - Nodes - rolling reboots and engine upgrades; adding, removing and replacing nodes without losing the quorum.
        - Pipelines - ``init`` writes your own project for GitLab CI and GitHub Actions; hosted registries; notifications.
        - Releases - rolling updates with live progress, a verdict for each service, canaries, automatic rollback and a count of lost requests.
        - Servers - Debian, Ubuntu, Rocky Linux and AlmaLinux, Docker's repository with a pinned version, MTU detection, ufw and firewalld.
        - Stacks - plain stack files with the files beside them, lint, secrets, migration jobs, hooks, preview instances, and adoption of running stacks.
        - Volumes - services stay with their data; ``volume_move.yml``; shared volumes on NFS or GlusterFS.
    release_date: "2026-12-29"
