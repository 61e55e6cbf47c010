---
bugfixes:
  - scale.yml - a dry run does not say that the service has the new number of replicas.
