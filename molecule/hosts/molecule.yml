---
# Servers as people get them: four systems become one cluster, with their firewalls, updates and engine upgrade.
# The first two test files build the cluster. A run on a kept lab can go on from any later file, in their order.
scenario:
  test_sequence: [destroy, create, prepare, verify, destroy]
ansible:
  playbooks:
    prepare: prepare.yml
