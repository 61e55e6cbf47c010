---
# What one usually sets. All inputs stand in roles/*/defaults/main.yml with what they are for.
ansible_user: ops
# Trust a new server's host key at the first connection; a key that changes later is rejected.
ansible_ssh_common_args: -o StrictHostKeyChecking=accept-new
# ansible_ssh_private_key_file: ~/.ssh/id_servers

# Docker's own packages, at a version of your choice (docs/servers.md).
# docker_engine_source: docker
# docker_engine_version: "28.5"

# The network that overlay networks are cut from must not overlap with yours.
# swarm_address_pool: [10.201.0.0/16, 10.202.0.0/15, 10.204.0.0/16]
# swarm_data_path_port: 8472        # another one than Swarm's own below VMware NSX
# swarm_mtu: 1400                   # below a tunnel; otherwise it is detected
# swarm_encryption: false           # on a private network that you trust and that drops ESP
# swarm_autolock: true              # a rebooted manager then waits for its key

# docker_engine_config: {max-concurrent-downloads: 5}
# docker_engine_firewall: true      # SSH and published ports from everywhere, Swarm and registry among nodes
# docker_engine_published_from: [192.0.2.0/24]   # and published ports from there only

# A registry that you have already, instead of one in the cluster.
# registry_mode: external
# registry_host: registry.example.org
# registry_path: acme/shop
# registry_user: deploy
# registry_password: "{{ vault_registry_password }}"

# Logins at other registries that images come from. An account that may only read is enough.
# registries:
#   - {address: registry.gitlab.com, username: deploy, password: "{{ vault_gitlab_deploy_token }}"}
#   - {address: docker.io, username: example, password: "{{ vault_docker_hub_token }}"}

# Your stacks, and HTTPS for them (docs/stacks.md, docs/edge.md).
# stacks: [shop, edge]
# edge_env: {ACME_EMAIL: ops@example.com}   # certificates by Let's Encrypt
# virtual_address: 192.0.2.10/24            # an address that moves away from a dead node

# The reference stack.
# monsterstack_settings: {port: 80, frontend: {replicas: 6}}
# monsterstack_secrets: {redis_password: "{{ vault_redis_password }}"}
