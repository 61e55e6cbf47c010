---
# docker-stack.yml says what runs, and .env lists the values that an inventory can set with portainer_env.
stack_definition:
  settings: {port: 0}  # no page for smoke tests
  strict_env: true
  lint:
    ignore:
      socket-worker: an agent manages the containers of its own node
  # A stack that runs an earlier default keeps it until rolling_update.yml runs with -e pull=true.
  before: [agents-first]
  secrets:
    # Portainer reads it at its first start only.
    portainer_password: "{{ lookup('monsterstack.swarm.credential', 'portainer_password', folder=credentials_folder) }}"
  pins:
    portainer.data: "{{ groups['managers'] }}"
  backup:
    - {name: data, service: server}
  public_ports: {server: []}  # a login needs HTTPS
  routes:
    - {host: "portainer.{{ stack_env.DOMAIN }}", service: server, port: 9000, edge_only: true}
  links:
    - {name: Portainer, service: server, user: admin, secret: portainer_password}
