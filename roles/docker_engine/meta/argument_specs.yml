---
argument_specs:
  main:
    short_description: Docker Engine, its settings, the kernel's, and an optional firewall
    description:
      - Installs Docker Engine, writes C(daemon.json), and applies the kernel settings that Swarm needs.
    options:
      docker_engine_host:
        type: dict
        required: true
        description: The result of C(_host_info) for this host.
      docker_engine_source:
        type: str
        choices: [auto, distribution, docker, present]
        default: auto
        description: Where the engine's packages come from. An installed engine changes its source only in an upgrade.
      docker_engine_version:
        type: str
        default: ""
        description: The version to install and to upgrade to, or its beginning. Empty for the newest without a known bug.
      docker_engine_repository_url:
        type: str
        description: A mirror of Docker's repository. By default Docker's own.
      docker_engine_repository_fingerprint:
        type: str
        default: ""
        description: The fingerprint that the repository's key must have. Empty for Docker's own.
      docker_engine_lock_timeout:
        type: int
        default: 600
        description: Seconds to wait for a package manager that is busy.
      docker_engine_builds:
        type: bool
        default: false
        description: Whether images are built on this host, which needs buildx.
      docker_engine_mtu:
        type: int
        default: 0
        description: MTU of the links between the nodes, for all overlay networks; 0 leaves it alone.
      docker_engine_open_ports:
        type: bool
        default: true
        description: Whether an active ufw or firewalld gets Swarm's ports opened for the other nodes.
      docker_engine_packages:
        type: list
        elements: str
        default: []
        description: Packages of the engine in place of the distribution's, installed where no engine is installed.
      docker_engine_python_packages:
        type: list
        elements: str
        default: []
        description: Python libraries in place of the distribution's, installed where they are missing.
      docker_engine_config:
        type: dict
        default: {}
        description: Keys of daemon.json, laid over the defaults; null removes a key.
      docker_engine_registry_mirrors:
        type: list
        elements: str
        default: []
        description: Pull-through mirrors of Docker Hub.
      docker_engine_insecure_registries:
        type: list
        elements: str
        default: []
        description: Registries that may be asked without TLS.
      docker_engine_log_max_size:
        type: str
        default: ""
        description: Size of one log file of a container before it is rotated; the host's own, else 10m.
      docker_engine_log_max_file:
        type: int
        default: 0
        description: How many log files of a container are kept; the host's own, else 3.
      docker_engine_sysctl:
        type: dict
        default:
          vm.overcommit_memory: 1
          fs.inotify.max_user_instances: 1024
          net.ipv4.neigh.default.gc_thresh2: 4096
          net.ipv4.neigh.default.gc_thresh3: 8192
          net.ipv4.tcp_retries2: 8
        description: Kernel settings, kept in a file of their own under /etc/sysctl.d.
      docker_engine_idle_timeout:
        type: int
        default: 10800
        description: Seconds for which Swarm's load balancers keep an idle TCP connection, up to 432000; 0 leaves the kernel's 900.
      docker_engine_security_updates:
        type: str
        default: auto
        choices: [auto, unmanaged, nightly, never]
        description: Automatic security updates. V(auto) turns them on for new nodes, and V(unmanaged) keeps the host's own setting.
      docker_engine_swarm_ports_from:
        type: list
        elements: str
        default: []
        description: Addresses and networks that may reach Swarm's ports and the registry, beside the nodes.
      docker_engine_ports_required:
        type: bool
        default: true
        description: Whether the role fails on a host that cannot close Swarm's ports.
      docker_engine_firewall:
        type: bool
        default: false
        description: Whether to close everything but SSH, published ports and Swarm between nodes.
      docker_engine_published_from:
        type: list
        elements: str
        default: [0.0.0.0/0, "::/0"]
        description:
          - Networks from which published ports can be reached; nodes always reach them.
          - The controller asks for the page, so it belongs to them, unless a manager asks (C(probe_from=manager)).
      docker_engine_firewall_rules:
        type: list
        elements: str
        default: []
        description: Rules of nftables for what comes in, before the firewall's own.
      docker_engine_firewall_ssh_port:
        type: int
        description: A port that SSH comes in by, beside those that sshd listens on. By default C(ansible_port), or 22.
      docker_engine_firewall_nodes:
        type: list
        elements: str
        default: []
        description: Addresses of all nodes of the cluster, none of them a name.
      docker_engine_firewall_data_port:
        type: int
        description: UDP port of the overlay networks. By default C(swarm_data_path_port), else Swarm's own.
      docker_engine_firewall_peer_ports:
        type: list
        elements: int
        default: []
        description: TCP ports of this host that the other nodes may reach, beside Swarm's.
      docker_engine_firewall_node_ports:
        type: list
        elements: int
        default: []
        description: Published TCP ports that nodes alone may reach.
      docker_engine_changes_group:
        type: str
        default: docker_engine_changes
        description: Group that the tasks changes.yml put nodes into whose engines would be restarted.
      docker_engine_take_over:
        type: bool
        default: false
        description:
          - Whether an engine that somebody else set up, and that is in a swarm, gets these settings, too.
          - It would be restarted, so it keeps its own otherwise.
