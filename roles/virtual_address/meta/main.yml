---
galaxy_info:
  author: monsterstack.swarm contributors
  description: One address that is always on a healthy node
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
