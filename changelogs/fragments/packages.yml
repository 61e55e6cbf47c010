---
minor_changes:
  - The Python library in ``plugins/module_utils`` and ``plugins/plugin_utils`` has packages that are named
    after features. The import paths of 1.1 still work. The library is internal from now on.
