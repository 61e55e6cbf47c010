---
bugfixes:
  - A dry run of ``node replace`` failed if the lost server had the registry.
