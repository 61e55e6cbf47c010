---
# What the lab's machines cannot pull from the Internet comes from the lab's mirror: the same
# programs from Debian's packages. On machines of your own none of this is needed.
docker_engine_insecure_registries: ["{{ lab_mirror }}"]
registry_image: "{{ lab_mirror }}/debian-registry:2.8"
monsterstack_images:
  redis: "{{ lab_mirror }}/debian-redis:8.0"
monsterstack_build_args:
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
edge_env:
  PROXY_IMAGE: "{{ lab_mirror }}/traefik:3.7"
  SOCKET_IMAGE: "{{ lab_mirror }}/debian-haproxy:3.0"
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
# With MONSTERSTACK_LAB_ENGINE=docker-ce the nodes start bare, and site.yml installs Docker's own packages.
docker_engine_source: "{{ 'docker' if lookup('ansible.builtin.env', 'MONSTERSTACK_LAB_ENGINE') == 'docker-ce' else 'auto' }}"
# What audit.yml excuses here and nowhere else.
audit_exceptions:
  "2.5": {problems: '.* is reached without TLS', reason: "the lab's own mirror: read-only, for its machines only"}
# The lab's data is thrown away, so the doctor accepts that it has no backup.
volume_backup_declined: true
