---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../stacks"
stacks: [notes]
notes_env:
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"

shared_storage_type: nfs
shared_storage_servers: [m1]
