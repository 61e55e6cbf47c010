---
# What the edge shows to browsers. docker-stack.yml says what runs, .env which values an inventory can
# change with edge_env.
stack_definition:
  settings: {port: 0}  # the nodes' own ports lead to other stacks
  lint:
    ignore:
      health-missing: each look costs every node; what the other services run ends by itself where it cannot work
  profiles: "{{ ['acme'] if __edge_acme else [] }}"
  secrets:
    # By which the nodes of the edge know each other.
    peers: "{{ lookup('monsterstack.swarm.credential', 'peers', folder=credentials_folder) }}"
  renewable: [peers]
  # An ACME server gives only a few certificates a week for the same names.
  backup: "{{ [{'name': 'edge_files', 'service': 'edge_files'}] + ([{'name': 'edge_acme', 'service': 'edge_acme'}] if __edge_acme else []) }}"
  derived_secrets:
    names: "{{ __edge_ordered | join(' ') }} "
    # The credentials for ACME_DNS_PROVIDER or ACME_DNS_HOOK; a secret cannot be empty.
    dns_token: "{{ edge_dns_token | default('none', true) }}"
    certificates: "{{ lookup('monsterstack.swarm.certificates', *__edge_signed, folder=credentials_folder,
      given=edge_certificates | default([]), ca_key=edge_ca_key | default(''), ca_certificate=edge_ca_certificate | default(''),
      running=__edge_running) }}"
