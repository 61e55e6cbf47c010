---
# A second inventory file for one test, because the earlier versions of the others have no PostgreSQL.
all:
  vars:
    node_labels:
      postgres: "{{ inventory_hostname == 'w1' }}"
    postgres_env:
      DEBIAN_IMAGE: "{{ lab_mirror }}/debian-patroni:17"
      REPOSITORY: /srv/postgres-backups
      MEMORY: 512M
    postgres_proxy_image: "{{ lab_mirror }}/debian-haproxy:3.0"
    notes_env:
      IMAGE: "{{ lab_mirror }}/debian-patroni:17"
