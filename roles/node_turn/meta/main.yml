---
galaxy_info:
  author: monsterstack.swarm contributors
  description: One node without work, while something is done on it
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
