---
bugfixes:
  - virtual_address - a node whose proxy hangs gives the address up as soon as its processors have time to spare. After a short burst of work it
    kept the address for two more seconds.
