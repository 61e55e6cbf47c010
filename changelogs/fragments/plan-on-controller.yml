---
minor_changes:
  - A release is compared, linted and planned on the controller, so it sends far less code to the manager.
  - A release checks the registry for expired images only if it retires an image.
bugfixes:
  - A relay that starts before the edge no longer restarts at the next release if its image needs a login.
