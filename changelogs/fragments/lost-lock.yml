---
bugfixes:
  - >-
    A release that loses its lock during a build or a hook now stops before it deploys. One that
    changed more than images and values used to stop only afterwards.
