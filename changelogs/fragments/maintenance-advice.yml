---
bugfixes:
  - site.yml - the command that it advises for a node whose maintenance did not end is complete.
