---
# The file's name is the ID of os-release(5). A release's own keys replace those above it.
__docker_engine_distribution:
  package_manager: apt
  # The folder below docker_engine_repository_url, and the key that Docker's documentation gives for it.
  repository: debian
  fingerprint: 9DC858229FC7DD38854AE2D88D81803C0EBFCD88
  python: [python3-docker, python3-yaml, python3-jsondiff]
  releases:
    # `source` is the default; `packages` (the engine first) and `buildx` are the distribution's own.
    "12": {source: docker, packages: [docker.io]}  # its own is Docker 20.10, without buildx
    "13": {source: distribution, packages: [docker.io, docker-cli], buildx: docker-buildx}
