---
minor_changes:
  - With ``dialect`` set to ``compose`` in ``definition.yml``, a stack file means what it means to ``docker compose up``.
    The plan prints the translation, and the lint names what Swarm cannot do.
  - Without that key, the lint names it where the two meanings differ (``compose-meaning``, ``compose-default``).
  - The lint reports a health check that calls its own service (``health-own-name``), a Traefik that sees only its own node (``route-one-node``),
    and offline a routed service that publishes a port of the edge (``port-taken``).
bugfixes:
  - The ``monitor`` that the lint advises is long enough for every service on that line.
