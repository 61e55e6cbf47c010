---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../stacks"
stacks: [shop, edge]
virtual_address: "{{ lab_subnet | replace('.0/', '.100/') }}"
shared_storage_type: nfs
shared_storage_servers: [m1]
probe_rate: 5  # the tests send their own requests too
