---
- name: Print the link, and offer to open the site
  monsterstack.swarm._private_site:
    stack: "{{ item.key }}"
    step: offer
    is_clean: "{{ item.value }}"
  loop: "{{ lookup('monsterstack.swarm._release_plays', 'private_sites') | dict2items }}"
  loop_control: {label: "{{ item.key }}"}
