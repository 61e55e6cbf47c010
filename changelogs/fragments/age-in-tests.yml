---
trivial:
  - bin/test - the step ``unit`` installs the program ``age``, so the test that opens a backup with it is no longer skipped.
