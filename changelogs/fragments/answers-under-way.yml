---
bugfixes:
  - virtual_address - a short answer that is under way when the address moves arrives. It broke off. The nodes of the address get the package nftables.
