---
breaking_changes:
  - Corrected settings, including hardening, arrive with ``apply`` and no longer wait behind the label ``monsterstack.swarm.deferred``.
    ``apply --dry-run`` names the services that change. Delete that label and ``deferred-while`` from your own stack files.
