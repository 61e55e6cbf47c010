---
minor_changes:
  - >-
    ``env list`` shows what the services get, and names each value's source: the vault, the override
    file, a Compose file or the inventory.
  - >-
    ``env set`` asks for several values in turn in a terminal. A new password also goes into the
    vault's URLs that have the old one.
  - >-
    The ``env`` commands, their dry runs and a release's question tell additions, changes and
    removals apart.
bugfixes:
  - >-
    In a new clone, ``env import`` wrote the placeholders of ``.env.example`` into production. A
    clone's first env file, a copy of the example and an emptied file are now no edit, and a
    placeholder never replaces a secret. To import a value of a first file, give its name.
  - >-
    ``add-staging`` keeps a value that names a module of the project, such as
    ``shop.settings.dev``.
breaking_changes:
  - >-
    ``env set``, ``env unset``, ``env edit`` and ``env import`` fail and name the line if a service
    would keep its value from the override file, a Compose file or the inventory. They used to
    report success. Change or delete that line; a terminal offers to delete one of the override
    file.
