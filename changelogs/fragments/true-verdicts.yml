---
bugfixes:
  - >-
    A worker without a route, a port or a health check may end with exit code 0. That fails no
    release, and causes no notification. Its updates get ``failure_action: continue``, so a crashing
    worker is rolled back by the release, and no longer by Swarm.
  - After an interrupted first release, the next one puts no service into the shared network ``edge``.
  - >-
    A file that is deleted from a mounted folder no longer stays as an empty one. Neither does a file
    that a rolled-back release added.
  - >-
    A build gets ``.git`` if its Dockerfile copies or mounts it, or runs a command such as
    ``git describe`` on the copied files. ``.dockerignore`` can still exclude it. The automatic tag
    then follows the commit. A failed build that misses ``.git`` names the remedy.
  - >-
    ``bind-missing`` no longer advises to create ``/etc/timezone`` or another part of the system.
  - >-
    A route's port that speaks only TLS, FastCGI or gRPC gets a remedy for that protocol.
  - >-
    ``init`` and ``database-mount`` know the data folder of PostgreSQL 18 in pgvector, PostGIS,
    TimescaleDB and a build on one of these images.
breaking_changes:
  - >-
    A release is rolled back if a route that served a page responds with 404 or a similar error. If
    that response is right, give the route ``expect: 404``.
  - >-
    A stack whose ``files`` list ``compose.server.yml`` has ``dialect: compose`` even without that
    line, so deleting it opens no port. To read such a stack as a plain one, write ``dialect: swarm``.
