---
# The tests add this file to definition.yml, with a schedule for the job.
services:
  report:
    image: ${PYTHON_IMAGE}
    command: [sh, -c, "date +%s >/uploads/report"]
    volumes: ["uploads:/uploads"]

  worker:  # it has no route, and the tests connect from its task
    image: ${PYTHON_IMAGE}
    init: true
    command: [sleep, infinity]
    restart: unless-stopped
