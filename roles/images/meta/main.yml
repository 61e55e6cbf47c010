---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Images built, pulled or loaded, pushed, and named by digest
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
