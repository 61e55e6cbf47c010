---
argument_specs:
  main:
    short_description: Docker Engine, its settings, the kernel's, and an optional firewall
    options:
      docker_engine_host:
        type: dict
        required: true
        description: The result of P(monsterstack.swarm.host_info#module) for this host.
      docker_engine_packages:
        type: list
        elements: str
        default: [docker.io, docker-cli, docker-buildx]
        description: Packages of the engine, installed where no engine is installed.
      docker_engine_python_packages:
        type: list
        elements: str
        default: [python3-docker, python3-yaml, python3-jsondiff]
        description: Python libraries that the modules need, installed where they are missing.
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
        description: Kernel settings, kept in a file of their own under /etc/sysctl.d.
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
        required: true
        description: UDP port of the overlay networks.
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
