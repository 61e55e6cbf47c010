---
minor_changes:
  - A job before a release, such as a migration, starts, is awaited and is removed in one call to
    the manager, instead of three. Its stack file is no longer written to the manager's disk.
