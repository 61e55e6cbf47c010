---
namespace: monsterstack
name: swarm
version: 0.1.0
readme: README.md
authors:
  - The MonsterStack project
description: >-
  From bare Debian hosts with SSH to a highly available Docker Swarm that runs an application,
  and every day after that.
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
# Addresses of a published copy: reserved names until there is one.
repository: https://example.org/monsterstack/swarm
issues: https://example.org/monsterstack/swarm/issues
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
  - lab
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
