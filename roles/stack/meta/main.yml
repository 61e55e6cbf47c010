---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Releases a stack and says truthfully how it ended
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
