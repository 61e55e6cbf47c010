---
breaking_changes:
  - >-
    With ``dialect: compose``, the ports 25, 465, 587 and 53 under ``public_ports`` are published in
    mode host, so that a mail or DNS server does not trust every client. On several nodes, point
    clients to the service's node.
  - >-
    An instance's ``domain`` also moves the routes for subdomains of the first host, so that a
    staging site calls its own API. Point those names to the servers.
minor_changes:
  - >-
    ``init`` and ``add`` ask what each port becomes: the site, a path, a subdomain, a public port, or
    closed. ``--expose SERVICE:PORT=ANSWER`` gives the same answers. ``localhost:PORT`` in a value
    follows the answer, so a client and an API on two ports work.
  - >-
    ``init`` no longer guesses an address from most variables' names, and leaves an address alone
    that is split over variables for its scheme, host and port.
bugfixes:
  - Ctrl-C at a question of ``init`` or ``add`` ends the command, and ``--yes`` asks nothing.
