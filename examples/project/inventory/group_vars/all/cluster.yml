---
ansible_user: root  # or a user with sudo
# The first connection records each server's host key in known_hosts. Commit that file: the pipeline checks against it.
ansible_ssh_common_args: -o UserKnownHostsFile=known_hosts -o StrictHostKeyChecking=accept-new

# The application's name in DNS. Previews are served as NAME.preview.DOMAIN.
domain: shop.example.com

stacks: [shop, edge]
stacks_dir: stacks
credentials_dir: credentials
backup_dir: backups

# The cluster knows this project by this name, and lets no other change its stacks. Keep it.
project_name: shop

# Certificates from Let's Encrypt, instead of a private CA.
# edge_env: {ACME_EMAIL: ops@example.com}

# With monitoring and map in `stacks`: Grafana at grafana.DOMAIN, and the map at map.DOMAIN.
# monitoring_env: {DOMAIN: "{{ domain }}"}
# map_env: {DOMAIN: "{{ domain }}"}

# Send the result of each release, and news of a dead site or a failed backup, to a webhook, Slack or ntfy.
# notifications:
#   - slack: "{{ vault_slack_webhook }}"

# Overlay networks come from here, with room for 250 stacks. No host may use these addresses.
swarm_address_pool: [10.201.0.0/16, 10.202.0.0/15, 10.204.0.0/16]
