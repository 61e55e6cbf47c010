---
minor_changes:
  - >-
    A migration or a scheduled job can be one entry in ``definition.yml``. Under ``before`` and
    ``schedule``, ``service`` and ``command`` run a command with that service's image, values and
    mounts, but without its ports, labels and aliases. Entries that name a service work as before.
  - >-
    ``database-wipe`` also finds ``DROP DATABASE`` and ``DROP SCHEMA public``. It passes a command
    that empties only a database for tests, if no service is given that database.
bugfixes:
  - >-
    A vault's value such as ``shop``, ``backups`` or ``no`` no longer puts ``$REDACTED$`` into names,
    sentences and printed commands. It stays masked as the value of a secret's variable, in a login
    and alone. Any other value stays masked everywhere.
  - >-
    A YAML error in the inventory names its file, its line and its cause. So does a file that is not
    saved as UTF-8.
  - >-
    ``add-staging`` judges a variable by the name under which a service gets it. With
    ``POSTGRES_PASSWORD: ${TOKEN}``, ``TOKEN`` gets a new value. Settings such as ``TOKEN_TTL`` and
    ``KEYCLOAK_REALM`` are kept, and a new Fernet key is valid.
  - >-
    ``staging-equal`` passes a password that a Compose file spells out for the stack's own database,
    and prints the line for ``shared``.
  - >-
    ``route-debugger`` passes an inspector or ``debugpy`` that listens only on loopback.
  - >-
    ``env-dollar`` names the vault's copy of a file if it has read that, with one command for all
    values.
  - >-
    The check of known secrets no longer parses an env file again for each service and secret.
