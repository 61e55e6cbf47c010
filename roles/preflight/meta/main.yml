---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Looks at every host once and refuses what cannot work
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
