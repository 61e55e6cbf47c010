---
- name: Print the link, and offer to open the site
  monsterstack.swarm._private_site:
    call: offer
    arguments:
      stack: "{{ item.key }}"
      is_clean: "{{ item.value }}"
  loop: "{{ lookup('monsterstack.swarm._release_plays', 'private_sites') | dict2items }}"
  loop_control: {label: "{{ item.key }}"}
