---
bugfixes:
  - Cluster archives keep the extended attributes and POSIX ACLs of the files in volumes. Archives of earlier versions lack them.
