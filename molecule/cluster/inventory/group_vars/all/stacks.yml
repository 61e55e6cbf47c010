---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../stacks"
stacks: [shop]
probe_rate: 10
