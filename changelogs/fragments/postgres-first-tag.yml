---
bugfixes:
  - >-
    PostgreSQL - after a major upgrade, ``recover --data lost`` took the older version's image from an earlier rehearsal.
    The first release of a version after 17 now has a tag of its own, such as ``1.0-pg18``. A running stack keeps its tag.
