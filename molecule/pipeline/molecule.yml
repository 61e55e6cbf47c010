---
# A user's own project, from the built archive to releases by its GitLab pipeline. The tests set the cluster up themselves.
scenario:
  test_sequence: [destroy, create, verify, destroy]
