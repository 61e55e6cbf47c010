---
bugfixes:
  - restore.yml - names the identity that did not open an archive.
