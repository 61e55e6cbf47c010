---
# A hardened stack with a route, a secret, a volume and an encrypted network, which needs no build.
stack_definition:
  tag: "1"
  images:
    python: "{{ lab_mirror }}/debian-python:3.13"
  secrets:
    token: "{{ lookup('monsterstack.swarm.credential', 'token', folder=credentials_folder) }}"
  renewable: [token]
  backup:
    - {name: kiosk_data, service: kiosk_store}
  probe: {path: /, contains: hello}
  smoke:
    - {name: the page, path: /, contains: hello}
  routes:
    - {service: web, host: kiosk.local, port: 8000, answer_within: 1s}
  settings:
    port: 5000
    status: 200
    web: {replicas: 2, constraints: []}
    store: {constraints: [node.role == manager]}
