---
breaking_changes:
  - >-
    A release requests a missing path of each public route, so no site goes live with a debug page, whatever turns it on. It rolls
    back, and a first release loses that service's routes. Follow the printed remedy, or list ``route-debugger`` under ``lint.ignore``.
  - >-
    A release fails if a service serves ``localhost`` and rejects its route's name, so a host filter is no longer green. Allow the
    name, or give the route ``expect``.
  - >-
    The guesses ``route-tls``, ``route-scheme``, ``database-tables`` and ``network-external`` are gone, because a release observes
    redirect loops, plain links, 5xx and missing networks in any application. Take these names out of ``lint`` in definition.yml.
minor_changes:
  - A release whose route responds with 5xx prints the end of the service's log, also if it does not roll back.
  - The command ``init`` names the variables without a value, and those with a server on localhost.
bugfixes:
  - A variable without a value causes no warning if an override file replaces the value that has it.
  - The error for a mount of the whole project has the lines to write, also in a later lint.
  - A read-only mount from the home folder can be dropped in ``compose.server.yml`` without a further error.
