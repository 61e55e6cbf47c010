---
galaxy_info:
  author: monsterstack.swarm contributors
  description: One Swarm from many engines - managers, workers, labels, availability
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
