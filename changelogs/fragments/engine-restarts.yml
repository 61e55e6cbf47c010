---
bugfixes:
  - "After a restart of Docker, a node no longer rejects an overlay network's tasks with ``error creating vxlan interface: file exists``."
