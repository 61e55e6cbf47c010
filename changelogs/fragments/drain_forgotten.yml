---
bugfixes:
  - node_drain - tasks that Swarm's network has forgotten do not count as running elsewhere. A drain could stop the only task that visitors reached.
  - doctor.yml - tasks that no node's network knows are an error with a safe remedy. It warned, and advised to restart Docker on every node.
