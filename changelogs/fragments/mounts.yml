---
minor_changes:
  - >-
    ``init`` judges a mounted subfolder by the Dockerfile, and no longer by its name. A folder with
    code that the image has at the same place is left out, and the data in it gets a volume.
  - >-
    If only a mount gives the services their code, ``init`` calls that a set-up for development, and
    says which image each service needs.
  - >-
    ``init`` advises ``build: .`` for an image such as ``shop:1`` beside an unused Dockerfile.
  - >-
    ``init`` writes one job for the volumes of one user and image, as readable YAML. The job leaves
    no file ``.owner`` in the volume. Existing override files keep working.
bugfixes:
  - >-
    The lint reports no variables of the job ``SERVICE-owner``, which only changes owners.
  - >-
    ``env-built`` asks for ``build.args`` only if the Dockerfile runs a bundler.
  - >-
    A read-only mount that is too large for configs is left out if the image has its files.
  - >-
    For a written file, ``bind-written`` no longer advises a volume that would hide the image's code.
breaking_changes:
  - >-
    With an override file, a mounted subfolder whose code the image has at the same place is left out
    under any name, so its edits reach the server. If it was a volume with files, ``data-left-behind``
    rejects the next release. Add the printed mount to ``compose.server.yml`` to keep that volume.
