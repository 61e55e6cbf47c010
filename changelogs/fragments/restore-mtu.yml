---
bugfixes:
  - A restore and ``recover_quorum.yml`` no longer fail with ``context deadline exceeded`` on a busy manager.
  - A relay that was released together with the edge no longer restarts at the next release.
  - A restore onto new machines gives their engines the MTU of the network, instead of 1500.
