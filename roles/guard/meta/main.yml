---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Locks and a probe around any work
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
