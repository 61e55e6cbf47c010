---
namespace: monsterstack
name: swarm
version: 0.1.0
readme: README.md
authors:
  - The MonsterStack project
description: >-
  Turns bare Linux hosts into a highly available Docker Swarm and runs your stack files on it,
  with zero-downtime releases, HTTPS, node maintenance and backups.
license:
  - GPL-3.0-or-later
tags:
  - docker
  - swarm
  - containers
  - cluster
  - infrastructure
  - linux
dependencies:
  community.crypto: ">=3.0.0"
  # Docker 29 needs 4.8.7, or 5.0.6 of the newer line. What requirements.txt has on Python 3.11 is said there.
  community.docker: ">=4.8.7,!=5.0.0,!=5.0.1,!=5.0.2,!=5.0.3,!=5.0.4,!=5.0.5"
# Galaxy and ansible-lint require this key. It has a reserved name until the project is published.
repository: https://example.org/monsterstack/swarm
# The archive holds what `monsterstack.swarm.site` needs on anybody's hosts. What proves it (the
# lab, the tests) stays in the checkout, and so does whatever tools and runs leave behind.
build_ignore:
  - .*
  - "*__pycache__*"
  - ansible.cfg
  - app/tests
  - artifacts
  - benchmarks
  - bin
  - collections
  - docker-compose.yml
  - docs/_tools
  - imagebackend/tests
  - inventory/lab
  - inventory/lab-monitoring
  - lab
  - mkdocs.yml
  - molecule
  - "*.pyc"
  - pyproject.toml
  - "*.retry"
  - "*.tar.gz"
  - tests
  # Private files, where the documentation tells people to keep them.
  - backups
  - "*/backups"
  - credentials
  - "*/credentials"
  - inventory/mine
