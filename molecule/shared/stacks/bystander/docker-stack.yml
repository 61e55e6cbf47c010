---
# The smallest stack that site.yml can bring up. Tests bring their own stacks, and leave this one alone.
services:
  idle:
    image: ${PYTHON_IMAGE}
    command: [sleep, infinity]
    init: true
    stop_grace_period: 1s
