---
galaxy_info:
  author: monsterstack.swarm contributors
  description: A private registry with TLS and a login, trusted by every node
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [trixie]
dependencies: []
