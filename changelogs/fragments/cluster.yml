---
minor_changes:
  - >-
    Command - ``monsterstack help`` starts with the 15 commands of a first year. ``help checks`` lists the
    lint's rules and all other checks, and ``help NAME`` explains one.
  - >-
    Command - nodes keep compiled code for ``status``, ``releases`` and ``logs`` in
    ``/var/cache/monsterstack-swarm/commands``, which you can delete at any time.
  - >-
    Command - the doctor reports a running stack whose last release failed.
  - >-
    Images - new stacks get Traefik 3.8, HAProxy 3.4, Redis 8.12, Prometheus 3.13.7, Alertmanager 0.35.1, the
    node exporter 1.13.1, cAdvisor 0.62.0 and Portainer 2.45.6. A running stack keeps its images until
    ``deploy --stack NAME --pull``, now also that of its ``postgres-proxy``.
  - >-
    Images - the bundled services, the example and new pipelines use Python 3.15. The edge's ``acme`` image
    keeps 3.14 for its DNS plugin.
  - >-
    Nodes - a node that joins a running edge refuses clients until its proxy is ready. Clients used to get 503
    from it.
  - >-
    Nodes - ``node replace`` and ``node remove --dead`` start a stopped service as soon as its own image and
    data are back.
  - >-
    Notifications - a release's message names its commit, subject and author. The webhook and ``result.json``
    have them under ``source``. A renewal of the edge's certificates sends no message.
  - >-
    Notifications - the nodes report a node that is down, a manager that is locked or finds no leader, a
    failed or missed scheduled job, a nearly full disk, and a certificate that is about to expire.
bugfixes:
  - >-
    Command - ``recover``, ``node replace`` and other commands that start further runs accept ``-K``, ``-k``,
    ``-J`` and passwords from pipes, and ask once.
  - >-
    Command - ``apply`` with several stacks failed with "'hostvars' is undefined" if a route had an ``allow``
    list, and in some cases if a node was unreachable or drained. A connection variable that used
    ``inventory_hostname`` got a wrong name.
  - >-
    Command - after waiting for a lock, ``apply`` repeated a role for each stack. An interrupted ``apply`` now
    prints one message for all its open releases.
  - >-
    Command - ``ps`` no longer reports a lost quorum for a manager that is only slow. With ``--json``,
    ``quorum`` is then ``null``.
  - >-
    Command - an inventory with a YAML error, another encoding than UTF-8 or a wrong vault password gets a
    message with the file and the cause.
  - >-
    Command - Ansible's warnings about DSA and about data "errantly sent" to stderr are gone, so you can unset
    ``PYTHONWARNINGS``.
  - >-
    Doctor - the test of ESP passed although a stateful firewall had no rule for it. Check that your
    provider's firewall allows ESP (IP protocol 50) between the nodes.
  - >-
    Edge - a cluster that has only had your own certificates can change to the private CA without
    ``--new-credentials``.
  - >-
    MonsterStack - the page names a service that is down, and explains a long paste or a wrong address. The
    browser's Back button works, and a language with a region, such as ``en-GB``, is honoured.
  - >-
    MonsterStack - a name keeps its joiners, as in emoji and in Persian. Such a name gets another monster than
    before.
  - >-
    Nodes - ``node replace`` takes the cluster's lock before it changes anything, and its dry run works if the
    lost server had the registry.
  - >-
    Nodes - ``node replace`` joins the node although the backups' repository is down. The services of the lost
    data stay stopped until you run it again.
  - >-
    Nodes - a new manager gets the timer for notifications and scheduled jobs before it joins, so the cluster
    stays watched if that manager becomes the leader.
  - >-
    Notifications - a full disk or one failing check no longer stops the other checks and the heartbeat, or
    repeats a message each minute. An overdue backup that then fails is reported as failed.
  - >-
    Doctor - another project's stack or an open recovery is a finding with its remedy, and no longer ends the
    checks of the hosts.
  - >-
    Quorum - ``recover_quorum.yml`` and a teardown of the swarm try again if a busy engine is too slow to leave
    the swarm. Such a manager stayed outside the recovered cluster.
