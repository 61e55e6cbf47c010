---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../shared/stacks"
stacks: [kiosk, edge]
virtual_address: "{{ lab_subnet | replace('.0/', '.100/') }}"
# A fault of a manager hits the edge alone.
kiosk_settings:
  web: {constraints: [node.role == worker]}
  store: {constraints: [node.role == worker]}
