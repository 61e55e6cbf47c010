---
minor_changes:
  - >-
    ``deploy`` sends and builds changed sources while preflight and the lock go on. A rejected run tags and pushes nothing,
    and an interrupted run cancels its build.
  - Stacks with the same build, such as production and staging, build its image and upload its layers once.
  - A long push shows how many bytes it has sent.
  - A release no longer waits while the nodes remove old images.
  - >-
    ``init`` lists ``/stacks`` in ``.dockerignore``, so an edit of an override file causes no build. In an existing project,
    add that line yourself; the next ``deploy`` then builds once.
bugfixes:
  - Removing a stack's old image no longer removes the names under which another stack runs the same image.
