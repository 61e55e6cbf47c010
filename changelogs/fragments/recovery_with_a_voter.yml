---
bugfixes:
  - recover_quorum.yml - where one lost manager had its vote again and another had not, the run put the first into
    the state ``error`` and ended half-way. Now both leave and join again.
