---
bugfixes:
  - guard - a misspelt input under ``vars`` of ``include_role`` is refused. With ``guard_stak`` the work was done without a lock.
