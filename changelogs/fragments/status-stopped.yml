---
bugfixes:
  - status.yml - does not say that the release of a stopped stack runs now.
