---
bugfixes:
  - >-
    ``apply`` and ``site.yml`` with several stacks failed with "'hostvars' is undefined" if a route had an ``allow`` list,
    or if a node of a cluster with shared storage was unreachable.
