---
services:
  # One on each node. Its log is a file of the node, which outlives tasks.
  writer:
    image: ${IMAGE}
    command: [sh, -c, exec python3 /writer.py >>/log/writes]
    environment:
      RELEASE: ${TAG:-1}
      DATABASE_URL: ${DATABASE_MAIN_URL}
    configs:
      - {source: writer, target: /writer.py}
    volumes: ["log:/log"]
    init: true
    deploy:
      mode: global
      update_config: {parallelism: 3, failure_action: rollback}

  migrate:
    image: ${IMAGE}
    environment:
      DATABASE_URL: ${DATABASE_MAIN_URL}
    command:
      - sh
      - -c
      - >-
        psql "$$DATABASE_URL" -c "CREATE TABLE IF NOT EXISTS ledger (writer text, number integer);
        DROP TABLE IF EXISTS version; CREATE TABLE version AS SELECT '${TAG:-1}' AS tag"
    deploy: {mode: replicated-job, restart_policy: {condition: none}}

volumes:
  log:

configs:
  writer: {file: writer.py}
