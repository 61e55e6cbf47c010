---
bugfixes:
  - "After a restart of Docker, a node no longer rejects an overlay network's tasks with ``error creating vxlan interface: file exists``."
  - "A release no longer loses requests when an engine before Docker 29 misses that a task is stopping."
minor_changes:
  - "Hosts get ``net.ipv4.tcp_retries2=8``, so a manager gives up its connection to a dead leader after about 100 s."
