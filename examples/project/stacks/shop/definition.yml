---
stack_definition:
  routes:
    - host: "{{ domain if stack == 'shop' else stack ~ '.preview.' ~ domain }}"
      service: web
      port: 8000
  # A release that fails this check is rolled back.
  smoke:
    - {name: home page, path: /, contains: shop}
  # Requested throughout a release, to count lost requests.
  probe: {path: /, contains: shop}
  # In /run/secrets. After adding one, run the playbooks site and export_credentials before you push.
  secrets:
    session_key: "{{ lookup('monsterstack.swarm.credential', 'session_key', folder=credentials_folder) }}"
