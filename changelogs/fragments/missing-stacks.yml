---
bugfixes:
  - Status and the doctor warn of a stack that the inventory lists and the cluster lacks, as after a failed first build (``stack-missing``).
