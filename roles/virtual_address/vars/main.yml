---
__virtual_address_config: /etc/keepalived/keepalived.conf
__virtual_address_program: /usr/local/lib/edge_health.py
__virtual_address_rules: /etc/monsterstack-swarm-address.nft
__virtual_address_unit: /etc/systemd/system/edge-health.service
# SELinux lets keepalived read /run/keepalived*, and systemd labels the folder by that rule.
__virtual_address_folder: /run/keepalived-edge
__virtual_address_state: "{{ __virtual_address_folder }}/healthy"

__virtual_address_given: "{{ [virtual_address_addresses] | flatten | select }}"
# The first one is of the kind by which the nodes reach each other: keepalived wants it so.
__virtual_address_all: "{{ __virtual_address_given | select('search', __virtual_address_kind) | list
  + __virtual_address_given | reject('search', __virtual_address_kind) | list }}"
__virtual_address_kind: "{{ ':' if virtual_address_nodes.values() | first | default('') is search(':') else '[.]' }}"
__virtual_address_interface: "{{ virtual_address_interface or (virtual_address_host_info.addresses
  | selectattr('address', 'equalto', virtual_address_nodes[inventory_hostname]) | map(attribute='interface') | first) }}"
__virtual_address_unit_text: |
  # Written by monsterstack.swarm: edits are lost with its next run.
  [Unit]
  Description=Whether this node answers visitors
  After=nftables.service
  Before=keepalived.service
  # The file keeps its last value while the check is down, so the check always restarts.
  StartLimitIntervalSec=0

  [Service]
  Type=exec
  # On a kernel without nftables the address has to move all the same; the journal says why it failed.
  ExecStartPre=-+/usr/sbin/nft --file {{ __virtual_address_rules }}
  ExecStopPost=-+/usr/sbin/nft delete table inet monsterstack_address
  ExecStart=/usr/bin/python3 {{ __virtual_address_program }} {{ __virtual_address_state }} \
    {{ virtual_address_health_host }} {{ virtual_address_health_url }} {{ __virtual_address_others | join(' ') }}
  Restart=always
  RestartSec=1
  # DynamicUser would move the folder to /run/private, where SELinux gives it another label.
  User=daemon
  NoNewPrivileges=true
  ProtectSystem=strict
  ProtectHome=true
  PrivateTmp=true
  # keepalived watches this folder, and would not notice a new one.
  RuntimeDirectory={{ __virtual_address_folder | basename }}
  RuntimeDirectoryPreserve=yes

  [Install]
  WantedBy=multi-user.target
__virtual_address_texts: "{{ {
  __virtual_address_config: lookup('ansible.builtin.template', role_path ~ '/templates/keepalived.conf.j2'),
  __virtual_address_program: lookup('ansible.builtin.file', role_path ~ '/files/edge_health.py', rstrip=false),
  __virtual_address_rules: lookup('ansible.builtin.template', role_path ~ '/templates/address.nft.j2'),
  __virtual_address_unit: __virtual_address_unit_text} if __virtual_address_member else {} }}"
# Whether this host may have the address.
__virtual_address_member: "{{ __virtual_address_all | length > 0 and inventory_hostname in virtual_address_nodes }}"
# What the other nodes are asked: who is slow gives the address up only where another one is not.
__virtual_address_others: "{{ virtual_address_nodes | dict2items | rejectattr('key', 'equalto', inventory_hostname) | map(attribute='value')
  | map('regex_replace', '^(.*)$', virtual_address_health_url | replace(virtual_address_nodes[inventory_hostname], '\\1')) }}"
# Written first and, with this text, last: who is interrupted in between has to begin again.
__virtual_address_done: /etc/monsterstack-swarm-address
__virtual_address_done_text: "{{ __virtual_address_texts | to_json | hash('sha256') }}"
__virtual_address_there: "{{ virtual_address_host_info.files }}"
# Looked up: the texts are made only where there is such an address.
__virtual_address_differs: "{{ lookup('ansible.builtin.vars', '__virtual_address_outdated') if __virtual_address_member
  else __virtual_address_done in __virtual_address_there }}"
__virtual_address_outdated: "{{ __virtual_address_there[__virtual_address_done] | default('') != __virtual_address_done_text | hash('sha256')
  or virtual_address_host_info.stopped_units | default([]) | select('in', ['edge-health.service', 'keepalived.service']) | length > 0
  or __virtual_address_there[__virtual_address_config] | default('') != __virtual_address_texts[__virtual_address_config] | hash('sha256') }}"

# For preflight's work_plan.py. The rest is looked up, because it reads all nodes.
virtual_address_needs: "{{ {'work': (virtual_address_addresses is truthy or __virtual_address_done in virtual_address_host_info.files)
  and lookup('ansible.builtin.vars', '__virtual_address_differs')} }}"
