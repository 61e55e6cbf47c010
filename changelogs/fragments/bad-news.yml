---
minor_changes:
  - >-
    Notifications - the leader reports a node that is down for five minutes, or for 30 in its maintenance. A manager reports
    that it is locked or finds no leader. Run ``monsterstack apply`` to update the nodes.
  - The collection declares that it needs ansible-core 2.22, and no later series.
bugfixes:
  - >-
    Notifications - a full disk or one failing check no longer stops the other checks and the heartbeat, and no longer
    repeats a message each minute. An overdue backup that then fails is reported as failed too.
  - >-
    Doctor - the test of ESP opened a stateful firewall that had no rule for it, and passed. So did the check after a join.
    One node of each pair now sends first. Where ESP flows already, a notice says that the test cannot prove the rule.
    Check that your provider's firewall allows ESP (IP protocol 50) between the nodes.
