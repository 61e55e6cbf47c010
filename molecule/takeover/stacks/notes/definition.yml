---
stack_definition:
  databases:
    main: {services: [web, migrate]}
  schedule:
    tick: {when: "* * * * *"}
  routes:
    - {host: notes.example.org, service: web, port: 8080}
