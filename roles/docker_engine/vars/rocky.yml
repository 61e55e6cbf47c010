---
# debian.yml explains the keys. The distribution has no Docker Engine of its own.
__docker_engine_distribution:
  package_manager: dnf
  repository: rhel
  fingerprint: 060A61C51B558A7F742B77AAC52FEB6B621E9F35
  source: docker
  # Its own repositories lack the Docker SDK and jsondiff: pip installs files/requirements.txt.
  python: [python3-pip, python3-requests, python3-pyyaml]
  pip: true
  releases:
    "9": {}
    # Docker's iptables rules need modules that cloud images leave out (docker/docker-ce-packaging#1340).
    "10": {kernel_modules: kernel-modules-extra}
