---
galaxy_info:
  author: monsterstack.swarm contributors
  description: Docker Engine, its settings, the kernel's, and an optional firewall
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9"]
dependencies: []
