---
bugfixes:
  - >-
    ``scale.yml`` and ``-e services=`` no longer crash when all of ``routes``, ``links`` or ``config_folders``
    in a plain stack's ``definition.yml`` is one template.
