---
bugfixes:
  - >-
    The pipeline's lint failed for a Compose file with an ``env_file``, a secret's file or a required variable that only
    the vault has. Those now get placeholders. In an existing project, delete ``ci/lint`` and run ``monsterstack init .``.
  - >-
    A pipeline's build with ``COPY .`` put pip's cache and the installed collection into the image.
    ``monsterstack init .`` adds both to ``.dockerignore``.
