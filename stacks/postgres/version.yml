---
# Added to docker-stack.yml if POSTGRES_VERSION is not 17.
services:
  member:
    build:
      context: image
      args: {POSTGRES_VERSION: "${POSTGRES_VERSION}"}
    # The job runs only in a release that changes a service.
    environment: &environment
      POSTGRES_VERSION: ${POSTGRES_VERSION}
    # The official image declares a VOLUME there, which the stack does not use.
    volumes: &volumes
      - {type: tmpfs, target: /var/lib/postgresql}

  etcd:
    volumes: *volumes

  check:
    environment: *environment
    volumes: *volumes
