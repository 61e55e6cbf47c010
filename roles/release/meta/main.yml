---
galaxy_info:
  author: monsterstack.swarm contributors
  description: One release of one stack, by one deployer at a time
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
