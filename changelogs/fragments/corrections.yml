---
breaking_changes:
  - Corrected settings, including hardening, arrive with ``apply`` and no longer wait behind the label ``monsterstack.swarm.deferred``.
    ``apply --dry-run`` names the services that change. Delete that label and ``deferred-while`` from your own stack files.
  - A bundled stack keeps every image that the inventory does not name until ``deploy --pull``, so no new default migrates a database
    unasked. The key ``former_images`` is gone; delete it from a copied definition.yml.
