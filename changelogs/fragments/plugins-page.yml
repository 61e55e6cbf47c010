---
minor_changes:
  - The manual has a page that lists the plugins meant for your own stacks, hooks and playbooks.
