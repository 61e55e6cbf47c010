---
bugfixes:
  - maintenance.yml - a file of tasks that Ansible cannot parse ends the run before the drain. The node stayed drained.
