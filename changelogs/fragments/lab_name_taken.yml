---
bugfixes:
  - bin/lab - ``up`` refuses an inventory that has the name of a running lab and another network; it changed the running lab's network.
