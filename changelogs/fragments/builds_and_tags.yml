---
bugfixes:
  - Built images get the release's tag only when all are built. A build that went on after Ctrl-C could move the tag of a later run.
  - Another ``dockerfile``, a new empty folder, or a file that others may now read gives a new image. The new tag got the old image.
  - Only folders of builds are removed from ``images_build_dir``. Those that earlier versions left there stay.
  - Every playbook that takes ``-e tag=`` refuses a misspelt ``-e services=`` beside it. ``site.yml`` reported a release and changed nothing.
  - A ``definition.yaml``, and a ``stack.yml`` of the earlier kind with a mistake in its YAML, are refused. They were ignored.
  - The role ``guard`` takes its switches as texts too, as an INI inventory gives them.
