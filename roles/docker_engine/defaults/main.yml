---
# What `monsterstack.swarm._host_info` said of this host; the playbook asks once and hands it on.
# docker_engine_host: {}

# Where the engine's packages come from: distribution, docker (Docker's own repository), or present (you install the
# engine). auto takes what the distribution's file in vars/ says. An installed engine stays as it is; only
# `maintenance.yml -e do=upgrade` moves it to a source that is named here.
docker_engine_source: auto
# The version to install and to upgrade to, in quotes: "28", "28.5" or "28.5.2". Empty: the newest without a known bug.
docker_engine_version: ""
# Docker's repository, or a mirror of it, and the fingerprint that its key must have. Empty: Docker's own key.
docker_engine_repository_url: https://download.docker.com/linux
docker_engine_repository_fingerprint: ""
# Packages in place of the distribution's, installed where there is no engine or a Python library is missing.
docker_engine_packages: []
docker_engine_python_packages: []
# Seconds to wait for a package manager that is busy, as with unattended upgrades on a new server.
docker_engine_lock_timeout: 600
# Whether images are built on this host, which needs buildx; the playbook passes it in.
docker_engine_builds: false
# MTU of the links between the nodes, for all overlay networks; 0 leaves it alone. The playbook passes in swarm_mtu.
docker_engine_mtu: 0

# daemon.json of this host = what is there already. Missing keys get our defaults (log rotation, no
# new privileges for any container), the lists below are added, and over all of it these settings
# are laid. A key set to null is removed.
docker_engine_config: {}

# Pull-through mirrors of Docker Hub and registries without TLS, both as daemon.json knows them.
# Those that the host has stay: docker_engine_config sets the whole list, or removes it.
docker_engine_registry_mirrors: []
docker_engine_insecure_registries: []

# Log files of one container (driver json-file): size of each and how many are kept. "" and 0 keep
# what the host has, or are 10m and 3 where it has nothing. Another log driver is left alone.
docker_engine_log_max_size: ""
docker_engine_log_max_file: 0

# Kernel settings that a node with many containers needs. One that the host cannot set is skipped, and a limit that
# it has set higher stays.
docker_engine_sysctl:
  # Not ip_forward: Docker switches it on itself, and closes the way to containers only when it does.
  vm.overcommit_memory: 1                 # Redis forks to rewrite its append-only file
  fs.inotify.max_user_instances: 1024     # one per supervised process; the default is 128
  net.ipv4.neigh.default.gc_thresh2: 4096 # overlay networks fill the neighbour table
  net.ipv4.neigh.default.gc_thresh3: 8192
  net.ipv4.tcp_retries2: 8                # a manager waits 100 s for a dead leader's response, not 15 minutes

# Seconds for which Swarm's load balancers keep an idle TCP connection, between services and through published ports.
# The default is longer than the 2 hours after which the kernel's keepalive begins. 0 removes the service that sets
# the timeout, which leaves the kernel's 900 seconds. A change restarts neither Docker nor a task.
docker_engine_idle_timeout: 10800

# Automatic security updates: nightly, never, or unmanaged, which keeps the host's own setting. auto is nightly for a host
# that is in no swarm yet, and changes nothing on the others. With any value, automatic updates leave the engine's
# packages and services alone, and never reboot.
docker_engine_security_updates: auto

# Addresses and networks that may reach Swarm's ports and the registry, beside the nodes.
docker_engine_swarm_ports_from: []
# Whether the role fails on a host that cannot close these ports; the playbook passes it in.
docker_engine_ports_required: true

# A host firewall with nftables: off, because many hosts have one. When on, it lets in SSH, what
# Docker publishes, and Swarm's ports from the cluster's nodes. New
# rules are kept only if a new login succeeds under them; else the host takes them back.
docker_engine_firewall: false
# Networks from which published ports can be reached; nodes always reach them. The controller has to
# be in one of them, since it asks for the page, unless a manager does (probe_from: manager).
docker_engine_published_from: [0.0.0.0/0, "::/0"]
# Rules of nftables for what comes in to the host itself, one a line, before the firewall's own:
# "ip saddr 192.0.2.7 tcp dport 9100 accept".
docker_engine_firewall_rules: []
# Where ufw or firewalld is active, open Swarm's ports in it for the other nodes.
docker_engine_open_ports: true
# Open beside what sshd listens on.
docker_engine_firewall_ssh_port: "{{ ansible_port | default(22) }}"
# Literal addresses of all nodes, the UDP port of their overlay networks, and the published TCP ports
# that nodes alone may reach; the playbook passes them in.
docker_engine_firewall_nodes: []
docker_engine_firewall_data_port: "{{ hostvars | monsterstack.swarm._swarm_data_port([inventory_hostname]) }}"
docker_engine_firewall_node_ports: []
# TCP ports of this host that the other nodes may reach, beside Swarm's; also opened in ufw or firewalld.
docker_engine_firewall_peer_ports: []

# With `tasks_from: changes.yml`: the group for the nodes of a running cluster whose engines would be
# restarted, so that a playbook can do that one node at a time, without work on it.
docker_engine_changes_group: docker_engine_changes
# An engine that somebody else set up, and that is in a swarm or has containers, keeps its settings until this is true:
# new ones would restart it.
docker_engine_take_over: false
