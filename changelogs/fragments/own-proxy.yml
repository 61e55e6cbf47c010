---
minor_changes:
  - >-
    ``init`` reads the configuration of the application's own nginx or Caddy where it is mounted, copied into the image
    or given in the command. That proxy is the default site. One that only ends TLS is left out.
  - >-
    The lint rule ``route-scheme`` names the line with which such a proxy replaces ``X-Forwarded-Proto``, and its
    correction.
  - >-
    ``init`` asks for the site first, with a list, and asks nothing about a database's port. A question shows the
    laptop's port, and the path that the files call. The message for an ambiguous site offers ``--expose``.
  - >-
    ``init`` lists the services with closed ports under ``public_ports``, so the lint and the plan do not report those
    ports again.
  - >-
    ``init`` asks for a required variable that only the shell has. Without an answer it still writes the project, where
    ``env set`` gives the value.
  - >-
    ``init --pipeline`` writes the file for GitLab or for GitHub, as the repository's origin or its files show. It
    writes both only if nothing shows the provider.
bugfixes:
  - >-
    A release waits for a new service behind the application's own nginx or Caddy, and starts the proxy after it. Such
    a service gets the default health check and the update settings of a routed one. Running services do not change.
  - The plan announces the pause of a service behind such a proxy whose old task stops first.
