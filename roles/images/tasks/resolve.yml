---
# plugin_utils/images/request.py and module_utils/images/supply.py decide.
- name: Resolve | Resolve and build the images
  monsterstack.swarm._images_supply:
  register: images_supplied
