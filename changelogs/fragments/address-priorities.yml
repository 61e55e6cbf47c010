---
bugfixes:
  - virtual_address - two nodes often took the address at the same time, because all had the same priority.
minor_changes:
  - >-
    virtual_address - the default of ``virtual_address_priority`` is now spread from 1 for the first node to 254 for the last, instead of 100 for all.
    If you set it for one node, set it for all.
