---
minor_changes:
  - >-
    ``move-database`` creates the stack ``postgres`` with PostgreSQL 18, on the official image, and
    writes that into the inventory as ``postgres_default_version``. A project that names no version
    keeps 17.
  - >-
    MonsterStack, the map, the monitoring's exporter, the example and new pipelines use Python 3.15.
    The edge's ``acme`` image keeps 3.14 for its DNS plugin. The example's workflow uses version 7
    of GitHub's actions.
  - >-
    New stacks get Traefik 3.8, HAProxy 3.4, Redis 8.12, Prometheus 3.13.7, Alertmanager 0.35.1, the
    node exporter 1.13.1, cAdvisor 0.62.0 and Portainer 2.45.6. A running stack keeps its images
    until ``deploy --stack NAME --pull``, now also that of its ``postgres-proxy``.
breaking_changes:
  - >-
    The next ``apply`` restarts the members and etcd of a stack ``postgres`` that runs version 18,
    one at a time. If its ``DEBIAN_IMAGE`` is Debian's testing release, change that to
    ``docker.io/library/postgres:18-trixie`` and release a new tag. Testing drops version 18 once it
    has 19, and a recovery could then not build the image.
