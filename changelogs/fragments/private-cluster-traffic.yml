---
breaking_changes:
  - >-
    ``site.yml`` closes Swarm's ports and the registry to everybody but the nodes, over IPv4 and IPv6, so that no stranger
    can send packets into an overlay network. List other clients of the registry, and machines that you join by hand, in
    ``docker_engine_swarm_ports_from``.
  - >-
    A stack's new overlay networks are encrypted, also the implicit ``default``, so that queries do not cross the Internet
    as plain text. Let ESP pass between the nodes, or set ``swarm_encryption`` to ``false``.
  - >-
    The doctor fails for a stack's unencrypted network with tasks on several nodes (``network-plain``). No release
    recreates such a network by itself. Run the command that the doctor prints.
  - >-
    New nodes install security updates every night, because ``docker_engine_security_updates`` is ``auto`` by default.
    Nodes of an existing swarm keep their setting. Set it to ``unmanaged`` to leave new hosts alone too.
minor_changes:
  - The doctor reports nodes whose Swarm ports are open to others (``swarm-ports``).
