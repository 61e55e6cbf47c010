---
minor_changes:
  - The key ``assets`` in definition.yml keeps the previous release's hashed scripts and styles for pages that are still
    open, on all nodes and after a rollback. Run ``apply`` once, so that backups leave its volumes out.
  - A release requests the scripts and styles that only the previous page linked. If they are gone, it prints the line
    that keeps them.
