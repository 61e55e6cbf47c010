---
services:
  web:
    image: ${IMAGE}
    command: [python3, -m, http.server, "8080"]
    init: true
    depends_on:
      migrate: {condition: service_completed_successfully}
    deploy:
      placement: &worker {constraints: [node.role == worker]}
      update_config: {order: start-first, failure_action: rollback}

  tick:
    image: ${IMAGE}
    command: ["true"]
    deploy: {placement: *worker}

  migrate:
    image: ${IMAGE}
    command: [sh, -c, 'psql "$$(cat /run/secrets/main_url)" -c "CREATE TABLE IF NOT EXISTS notes (note text)"']
    deploy: {mode: replicated-job, restart_policy: {condition: none}, placement: *worker}
