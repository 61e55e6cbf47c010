---
# Added to docker-stack.yml if RESTORE_FROM is set.
services:
  member: &reading
    environment:
      RESTORE_FROM: ${RESTORE_FROM}
  check: *reading
