---
# A team: colleagues' clones, a second project, staging and the GitLab pipeline. The tests set the cluster up themselves.
scenario:
  test_sequence: [destroy, create, verify, destroy]
