---
# Added to docker-stack.yml if RESTORE_FROM is a path.
services:
  member: &mounted
    volumes:
      - {type: bind, source: "${RESTORE_FROM}", target: /restore-from, read_only: true}
  check: *mounted
