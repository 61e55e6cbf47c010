---
minor_changes:
  - Gathering facts is faster, because ``host_info`` evaluates the stacks on the controller and sends less code to the nodes.
  - Playbooks start faster. They cache the collection's bytecode in ``~/.ansible/monsterstack-bytecode``, which is safe to delete.
