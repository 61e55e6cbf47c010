---
breaking_changes:
  - >-
    A generated registry password is hashed at bcrypt's lowest cost, which makes every push and pull
    faster. A chosen password keeps cost 10. The next ``apply`` restarts the registry once. Version 1
    then rejects the password, so upgrade every controller and pipeline.
minor_changes:
  - A build is pushed once to the cluster's registry, however many services use it.
  - >-
    A changed value in a committed env file causes no build, unless the Dockerfile copies that file.
    The file leaves the build's context, so such a project builds once more after the upgrade.
