---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Storage that all nodes share, on NFS or GlusterFS
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
