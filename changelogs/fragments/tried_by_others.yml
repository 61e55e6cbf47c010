---
bugfixes:
  - docker_engine - another ``data-root`` or ``userns-remap`` is refused for an engine that is in a swarm or has volumes. It
    restarted without both, and the next run advised to give the data up.
  - site.yml - data are not called lost, and no swarm is made, while a node's data lie in the engine's usual folder and the
    engine uses another one.
  - lint - names of secrets that Swarm would refuse, and secrets and configs that are too long, are found before a release.
  - rolling_update.yml - advises to let an image be built only where that is possible.
  - restore.yml - a volume that an archive replaces is let go by the containers of ended tasks, which Swarm keeps.
  - restore.yml - archives are unpacked on the controller only when they are put back, and removed after a failure too.
  - restore.yml - the registry does not have to stop when its volume is empty.
  - rolling_update.yml - ``services`` takes services whose images have the tag by its variable, if all of them are named.
  - rolling_update.yml - a release that is put back names the jobs of the stack file that ran again.
  - a dry run after an interrupted release no longer says that the last good one runs, or that a lock was recovered.
  - teardown.yml - says how to have the last release again.
  - site.yml - warns where an edge that runs no longer leads visitors to the stack, because ``stacks`` does not list it.
  - site.yml - a worker that has left the swarm and joins again at once keeps its labels, and its data are not called a copy
    that nobody needs.
  - site.yml - a node that joined with an address that it has no more is named, with what helps.
  - site.yml - after a rollback, a service without ``deploy`` in its file is no longer called changed.
