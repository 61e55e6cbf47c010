---
bugfixes:
  - >-
    ``apply`` and ``site.yml`` with several stacks failed with "'hostvars' is undefined" if a route had an ``allow`` list,
    or if a node of a cluster with shared storage was unreachable, or if a node had to be drained while the first manager
    was drained or paused.
  - With several stacks, an ``ansible_host`` or another connection variable that used ``inventory_hostname`` got a wrong name.
