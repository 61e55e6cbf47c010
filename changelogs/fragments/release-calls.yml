---
minor_changes:
  - >-
    A release of new images or values, and a rollback, make two calls to the manager after preflight: one locks, builds and
    observes, and one pushes and deploys. ``docker_stack`` still creates a stack and changes its structure.
  - A routed Compose service is checked four times a second while it starts. The next release replaces its tasks once.
  - A rollback no longer logs in to the registry again.
  - MonsterStack's services lose the label ``monsterstack.swarm.release``, which made every new tag a change of structure.
breaking_changes:
  - >-
    A hook no longer sees the undocumented variables ``stack_images``, ``stack_settings`` and so on. Read the variable ``hook``.
