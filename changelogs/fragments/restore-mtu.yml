---
bugfixes:
  - A restore onto new machines gives their engines the MTU of the network, instead of 1500.
