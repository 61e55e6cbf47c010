---
minor_changes:
  - >-
    ``init`` and ``add`` keep what an application stored, read or shared through a mount of its sources. A data folder becomes a volume, and a file
    that the image lacks stays mounted. A database among the sources stops them (``mount-data``). Existing projects get that finding as a warning.
    Follow it before the next release, which would delete the data.
  - A job in the override file makes a volume that replaces a folder writable for the service's user.
  - >-
    The warnings of ``init`` are lint rules, so they are counted, and repeated until you correct them or list them under ``lint.ignore``. Existing projects
    may get ``secret-known``, ``secret-empty``, ``mount-dropped``, ``database-volume``, ``database-tables``, ``env-unread``, ``env-built`` and
    ``network-external``. ``strict`` raises none of them.
  - >-
    ``init`` closes the ports of helpers without a login, and names the other Compose files. The lint names the file in which Laravel, Symfony, Django
    or Express must trust the edge.
bugfixes:
  - >-
    ``init`` changes a generated password in every place or in none, and rewrites the port and the repeats of the site's address. A warning about a
    secret names every place that has it.
  - >-
    ``init`` turns a writable folder below ``~`` into a volume, renames a network with a dot in its name, and leaves the project's mount out of a database.
  - An env file whose lines end with CR alone is read line by line.
