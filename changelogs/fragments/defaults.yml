---
breaking_changes:
  - "``auto_pull`` is off by default, so no deploy upgrades a database unasked. Update images, also those of the bundled stacks,
    with ``deploy --pull``, or add ``auto_pull: true`` to definition.yml."
  - "A ``deploy`` without a tag builds edited sources under an automatic tag in every stack, so it is never green with the old code.
    To release only the stack file, run ``apply``. With ``auto_tag: false``, edited sources are rejected until you name a tag."
  - "``ansible.cfg``, definition.yml, the inventory and ``artifacts/`` stay out of every stack's build contexts, so a run causes
    no rebuild. If an image needs them, add ``auto_tag: false``."
  - "``swarm_repair_endpoints`` is on by default, so a task that Swarm's network has lost gets traffic again. The next run installs
    the timer. To do without it, set ``swarm_repair_endpoints: false``."
  - "``dialect: compose`` implies ``backup_all`` and ``print_url``, so an archive has every volume. To archive only the listed
    volumes, add ``backup_all: false``."
  - "``route-access`` is an error in every project, so a login in labels without effect no longer leaves a site open. Give the route
    ``users`` or ``allow``."
  - "Every release withholds the ports of databases and consoles, ports bound to one address and ports that bypass a route's login, so
    none is public by accident. With ``dialect: compose``, every port is withheld unless definition.yml opens it. If a running
    service publishes such a port, its next release is rejected: add the line ``public_ports: {SERVICE: [PORT]}`` that it prints."
  - "A release that would open a closed port, as after a route's login is deleted, is rejected, so no site appears in plain HTTP. To open the
    port, add the line with ``public_ports`` that it prints."
  - "The rules ``port-address``, ``port-loopback``, ``port-database``, ``port-console`` and ``route-open`` are replaced by
    ``port-withheld`` and ``port-undeclared``. Delete them from ``lint.ignore``."
  - "Env files and secrets' files that git ignores enter no build, so no image has or serves them. If a service may need one, the
    release is rejected by ``env-built``: pass the file with ``env_file``, or add ``!.env`` to ``.dockerignore``."
minor_changes:
  - "``init`` writes only ``dialect``, ``files`` and ``routes`` into definition.yml. The other keys of an earlier ``init`` can be deleted."
