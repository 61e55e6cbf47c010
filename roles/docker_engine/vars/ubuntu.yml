---
# debian.yml explains the keys.
__docker_engine_distribution:
  package_manager: apt
  repository: ubuntu
  fingerprint: 9DC858229FC7DD38854AE2D88D81803C0EBFCD88
  python: [python3-docker, python3-yaml, python3-jsondiff]
  # Ubuntu's own package moves to new major versions within a release, and keeps no older ones to choose from.
  source: docker
  packages: [docker.io]
  buildx: docker-buildx
  releases:
    "22.04": {}
    "24.04": {}
    "26.04": {}
