---
bugfixes:
  - stack - Swarm gets the compose file that was planned and linted. It was rendered a second time for the deploy, so an
    edit during the run was deployed unchecked, and the release was recorded without it.
minor_changes:
  - stack - a release reads the values of its secrets less often, which saves time with lookups of a password manager.
  - stack_release - ``text`` is the file to deploy also where there are no jobs. It was null then.
