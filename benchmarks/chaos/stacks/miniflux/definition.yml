---
stack_definition:
  before: [migrate]
  databases:
    main: {services: [web, migrate]}
  routes:
    - {host: 198.18.41.100, service: web, port: 8080}
  smoke:
    - {name: database, path: /healthcheck}
