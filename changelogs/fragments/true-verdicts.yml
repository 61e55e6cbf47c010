---
breaking_changes:
  - >-
    A release is rolled back if a route that responded now gives 400, 403, an endless redirect or a redirect to
    localhost, so a broken site no longer stays. If the response is right, give the route ``expect: STATUS``.
  - >-
    A route with 5xx or an endless redirect fails every run until it responds, also in a first release, so a green run means a working site.
    The release stays. If the response is right, give the route ``expect: STATUS``.
  - >-
    A release from a clone that lacks the running release's commit asks, and is rejected without an answer, so it no
    longer undoes a colleague's work. Run ``git pull``, or add ``--skip-checks stale-clone``.
  - >-
    ``rollback.yml`` returns to the previous release, as ``monsterstack rollback`` does, so it also undoes a change of
    settings. To go further back, add ``-e release=N``.
  - >-
    A worker that has exited with 0 is started again by the next release, and by itself if its Compose service has no
    ``restart``. A script that outlasts its release may therefore run a second time. Give it ``restart: "no"``.
  - >-
    An ended task no longer counts as a replica, so a worker that is down shows as a problem. A script that has done its
    work shows as ``completed``, with 0 of 0 tasks in ``result.json``. Read its ``verdict`` instead of ``running``.
minor_changes:
  - After Ctrl-C, SIGTERM or a lost connection, a run names the release without a verdict and the command that finishes it.
bugfixes:
  - >-
    The run after an interrupted release judges the routes and services against the last good release. It recorded a
    release that responded with 500 as good.
  - A release that is rejected after the nodes were inspected no longer ends with an internal error of Ansible.
