---
bugfixes:
  - restart.yml - fails if the stack was stopped while it waited for the lock. It ended well without a restart.
