---
# The lab's second driver: MonsterStack on two nodes that are containers. Their Docker runs in one virtual machine (vm/),
# so that the scenario needs neither Docker nor IPVS on this computer.
ansible:
  playbooks:
    create: create.yml
    destroy: destroy.yml
scenario:
  test_sequence: [destroy, create, converge, idempotence, verify, destroy]
