---
breaking_changes:
  - >-
    ``init`` and ``add`` no longer read the settings of nginx and Caddy, so a misread file cannot remove a proxy or hide a service
    from the checks for debuggers and known keys. These checks cover every service beside a routed proxy, except databases. The
    proxy stays, and a release reports its redirect loop. Let it serve plain HTTP. Existing override files work as before.
  - >-
    ``init`` and ``add`` change less of what a Compose file states. They keep a development command and its variables, Traefik's
    options, an external network and a mount of ``/path/to``. The lint or the release names a development server, a debug page,
    plain links, a missing network and a missing folder. Follow that message.
  - >-
    ``init NAME`` writes a Compose application, so the example runs with ``docker compose up`` and has the layout of every other
    project. In a new project, edit ``compose.yml`` instead of ``stacks/NAME/docker-stack.yml``. Existing projects need no change.
minor_changes:
  - The command ``add`` asks which Compose files to use, as ``init`` does.
