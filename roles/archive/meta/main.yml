---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Encrypted archives of a swarm and its volumes
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
