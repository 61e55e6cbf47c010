---
minor_changes:
  - >-
    ``ansible-doc`` marks the plugins that only the collection's roles and playbooks should call as ``[INTERNAL]``.
    They keep their options and results. ``docs/plugins.md`` lists the plugins for your own use.
bugfixes:
  - The lint accepts ``traefik.enable=1`` and ``traefik.enable=t``, as Traefik does.
