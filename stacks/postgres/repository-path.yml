---
# Added to docker-stack.yml if REPOSITORY is a path.
services:
  member: &mounted
    volumes:
      - {type: bind, source: "${REPOSITORY}", target: /repository}
  check: *mounted
