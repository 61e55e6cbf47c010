---
services:
  web:
    image: ${IMAGE}
    environment:
      DATABASE_URL: ${DATABASE_MAIN_URL}
    labels: {release: "${TAG:-1}"}
    healthcheck:
      test: [CMD, /usr/bin/miniflux, -healthcheck, auto]
      start_period: 30s
    deploy:
      replicas: 2
      update_config: {order: start-first, failure_action: rollback}

  # Miniflux migrates and creates its first user before any command.
  migrate:
    image: ${IMAGE}
    command: [/usr/bin/miniflux, -run-cleanup-tasks]
    environment:
      DATABASE_URL: ${DATABASE_MAIN_URL}
      RUN_MIGRATIONS: "1"
      CREATE_ADMIN: "1"
      ADMIN_USERNAME: admin
      ADMIN_PASSWORD: the-password-of-the-tests
    deploy: {mode: replicated-job, restart_policy: {condition: none}}
