---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Scheduled off-site backups of all stacks' volumes with restic
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
