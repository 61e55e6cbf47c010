---
bugfixes:
  - doctor.yml - a task that ends during the look no longer leaves its node unchecked, and is no reason to advise a restart of the engine or a forced update.
  - audit.yml - a container that is removed during the audit no longer ends it.
