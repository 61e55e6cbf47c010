---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../../../molecule/shared/stacks"
stacks: [ledger, postgres]
node_labels: {postgres: "true"}

postgres_env:
  DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:17"
  REPOSITORY: s3://198.18.40.254:9000/backups/postgres
  START_PERIOD: 5m
postgres_repository_login:
  access_key: backups
  secret_key: the-secret-key-of-the-tests
  ca: "{{ lookup('ansible.builtin.env', 'SUITE_S3_CERTIFICATE') }}"
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
ledger_env:
  IMAGE: "{{ lab_mirror }}/debian-patroni:17"
