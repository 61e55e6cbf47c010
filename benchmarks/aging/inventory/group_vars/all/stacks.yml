---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../../molecule/shared/stacks"
stacks: [bystander]
bystander_env:
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
