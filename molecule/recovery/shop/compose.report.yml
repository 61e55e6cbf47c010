---
# The tests add this file to definition.yml, with a schedule for the job.
services:
  report:
    image: ${PYTHON_IMAGE}
    command: [sh, -c, "date +%s >/uploads/report"]
    volumes: ["uploads:/uploads"]
