---
bugfixes:
  - A failed release also warns if the sources have changed since its tag was built.
