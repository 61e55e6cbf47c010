---
minor_changes:
  - images - the sources of all images are sent, built and removed in one call, the module ``images_build``. A build that fails
    prints BuildKit's output once, as lines.
  - site.yml - a run with nothing to do no longer compares all nodes once for each host.
