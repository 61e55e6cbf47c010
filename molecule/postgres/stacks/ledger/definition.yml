---
stack_definition:
  before: [migrate]
  databases:
    main: {services: [writer, migrate]}
  lint:
    ignore:
      health-missing: the tests read the writers' logs
