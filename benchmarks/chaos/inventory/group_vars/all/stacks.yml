---
stacks_dir: "{{ ansible_inventory_sources | select('search', 'inventory/?$') | last }}/../stacks"
stacks: [miniflux, postgres, edge]
node_labels: {postgres: "true"}
virtual_address: 198.18.41.100/24
swarm_heartbeat_period: 10  # three machines share two cores

postgres_env:
  DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:18"
  POSTGRES_VERSION: 18
  REPOSITORY: s3://198.18.41.254:9000/backups/postgres
# The machines encrypt 2 MB a second. With the defaults, pg_rewind would copy WAL for minutes.
postgres_parameters: {archive_timeout: 15min, wal_keep_size: 48MB, min_wal_size: 32MB, wal_recycle: false}
postgres_repository_login:
  access_key: backups
  secret_key: the-secret-key-of-the-tests
  ca: "{{ lookup('ansible.builtin.env', 'SUITE_S3_CERTIFICATE') }}"
postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
miniflux_env:
  IMAGE: "{{ lab_mirror }}/debian-miniflux:2.2"
