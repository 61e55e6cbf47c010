---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../storage/stacks"
stacks: [notes]
notes_env:
  PYTHON_IMAGE: "{{ lab_mirror }}/debian-python:3.13"
