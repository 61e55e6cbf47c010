---
# The paths for dnf, for Docker's repository and for an upgrade, on Debian machines that bear other systems' names. The
# tests are one sequence: bare hosts, a cluster with Docker 26.1, Docker 28.5.
scenario:
  test_sequence: [destroy, create, prepare, verify, destroy]
