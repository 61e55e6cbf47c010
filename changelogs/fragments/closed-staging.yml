---
security_fixes:
  - >-
    Staging's workers could send mail and call webhooks with production's data. With ``outside: false`` in its entry of
    ``stacks``, a stack's services reach no outside address, and ``add-staging`` writes that. A release names each service
    that a port or a shared network leaves open.
  - >-
    ``recover --rehearsal`` closes the applications' stacks in the same way, unless an entry has ``outside: true``.
breaking_changes:
  - >-
    ``volume load`` and ``deploy --rehearse`` need the key ``outside`` in the instance's entry. They are rejected while
    everybody can open the instance, or while a service can reach outside addresses despite ``outside: false``. Add
    ``outside: false`` and ``private: true`` to the entry, and run ``monsterstack deploy --close`` for it. That recreates
    its services, and keeps its volumes.
bugfixes:
  - >-
    ``volume load`` locks only its instance, and no longer holds up a release or a rollback of production.
  - >-
    ``deploy --rehearse`` said "you can roll back" after a 404, a 401 or a redirect. It now needs a 2xx from
    production's images, and fails if only the new images give one.
