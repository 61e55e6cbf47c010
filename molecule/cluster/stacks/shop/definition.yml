---
# A stack without a build that has what nodes can lose: a route, a secret, an encrypted network and pinned data.
stack_definition:
  tag: "1"
  images:
    python: "{{ lab_mirror }}/debian-python:3.13"
  secrets:
    password: "{{ lookup('monsterstack.swarm.credential', 'password', folder=credentials_folder) }}"
  pins:
    monsterstack.shop: [w1]
  backup:
    - name: shop_data
      service: shop_store
      before: [touch, /data/being-copied]
      after: [rm, -f, /data/being-copied]
  probe: {path: /, contains: hello}
  smoke:
    - {name: the page, path: /, contains: hello}
  routes:
    - {service: web, host: shop.local, port: 8000, answer_within: 1s}
  settings:
    port: 5100
