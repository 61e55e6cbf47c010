---
stack_definition:
  before: [migrate]
  databases:
    main:
      services: [writer, migrate]
      extensions: [pg_buffercache]  # only a superuser can create it
      connections: "{{ stack_env.CONNECTIONS | default(50) | int }}"
