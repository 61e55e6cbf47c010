---
bugfixes:
  - >-
    ``deploy --upgrade-database`` failed with a syntax error on servers with Python 3.9, such as Rocky Linux 9 and
    AlmaLinux 9.
