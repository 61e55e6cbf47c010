---
# A process for each server. The marker xdist_group names a test's server.
pytest_options: [--numprocesses=2, --dist=loadgroup]
