---
# Group variables for a cluster without MonsterStack, which comes up without a build.
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../shared/stacks"
stacks: [bystander]
bystander_env:
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
