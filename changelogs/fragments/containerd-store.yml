---
bugfixes:
  - With the containerd image store, the default of Docker 29, an image that several services or stacks share keeps its base,
    no longer restarts an unedited service, and is removed when its last stack retires it.
  - The rule ``image-platform`` also checks images that BuildKit 0.31 or newer has built.
  - Images on standby no longer fill the disk of containerd's folder, and the manual's move to another disk includes that folder.
  - An engine keeps its image store when ``docker_engine_config`` sets other ``features``.
