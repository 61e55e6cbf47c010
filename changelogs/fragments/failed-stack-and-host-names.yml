---
minor_changes:
  - With several stacks, ``apply`` reports a stack's failure at once, and the full cause at its end.
  - A release's summary gives a server's inventory name if its host name differs.
