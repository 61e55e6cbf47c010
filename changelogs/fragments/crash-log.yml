---
minor_changes:
  - A release prints the log of a service's first crashed task at once. The stack's secrets, the task's environment values and
    passwords in URLs are masked there and in the final report.
bugfixes:
  - A rejected ``teardown.yml`` no longer removes the stack's maintenance page. ``stack_absent`` removes the page with the stack.
