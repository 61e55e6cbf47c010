---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Makes one manager the quorum and lets the others join again
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
