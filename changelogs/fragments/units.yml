---
minor_changes:
  - Messages, ``ps``, ``top`` and the status page show ages and sizes in the same units, such as ``4 days`` and ``256 MiB``.
  - The playbook ``exec.yml`` prefers a healthy task, as ``monsterstack exec`` does.
bugfixes:
  - A vault, Compose file or ``ansible.cfg`` that root rewrites keeps its owner.
