---
# doctor.yml, status.yml, audit.yml, dry runs and the firewall, on two nodes with two networks each.
scenario:
  test_sequence: [destroy, syntax, create, prepare, converge, verify, destroy]
ansible:
  playbooks:
    prepare: prepare.yml
