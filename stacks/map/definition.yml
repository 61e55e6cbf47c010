---
# How the map is reached. docker-stack.yml says what runs, .env which values map_env can change.
stack_definition:
  settings: {port: 0}  # no public page that the probe and the smoke test could request
  strict_env: true
  secrets:
    password: "{{ lookup('monsterstack.swarm.credential', 'password', folder=credentials_folder) }}"
    session_key: "{{ lookup('monsterstack.swarm.credential', 'session_key', folder=credentials_folder) }}"
  renewable: [password, session_key]
  public_ports: {map: []}  # a login needs HTTPS
  routes:
    - {host: "map.{{ stack_env.DOMAIN }}", service: map, port: 8080, edge_only: true}
  links:
    - {name: Map, service: map, user: "{{ stack_env.LOGIN_USER }}", secret: password}
