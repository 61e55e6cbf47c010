---
# What the stack is made of. The values are defaults: an inventory changes them with
# monsterstack_settings, monsterstack_images, monsterstack_build_args and monsterstack_secrets,
# never by editing this file.
stack_definition:
  # The release of a first deploy. Afterwards the cluster itself knows what it runs.
  tag: "1.0"

  # Images built from sources: the compose file's name for each, the folder beside stacks/, the
  # repository in the registry.
  build:
    frontend: {context: app, repository: monsterstack/frontend}
    imagebackend: {context: imagebackend, repository: monsterstack/imagebackend}
  build_args:
    PYTHON_IMAGE: docker.io/library/python:3.15-slim

  # Images that others build: pinned to a digest at the first deploy and whenever the name changes.
  images:
    redis: docker.io/library/redis:8.12
  # A stack that runs an earlier default keeps it until rolling_update.yml runs with -e pull=true.

  # Made once on the controller, in the credentials folder, unless the inventory gives them.
  secrets:
    redis_password: "{{ lookup('monsterstack.swarm.credential', 'redis_password', folder=credentials_folder) }}"
    id_salt: "{{ lookup('monsterstack.swarm.credential', 'id_salt', folder=credentials_folder) }}"
  # Those of them that rotate_secrets.yml may replace. Another salt would give every name another id.
  renewable: [redis_password]
  # What Swarm stores beside them, made from `secret`: Redis gets a hash of the password in an ACL
  # file, so that the password stands in no command line. While the password is being replaced both
  # are right.
  derived_secrets:
    redis_acl: "user default on{% for value in [secret.redis_password] + ([outgoing_secret.redis_password]
      if 'redis_password' in outgoing_secret else []) %} #{{ value | hash('sha256') }}{% endfor %} ~* &* +@all\n"

  # Labels that exactly one node carries, and the nodes it is first chosen from: once set they stay
  # where they are, so a volume and its task are never parted by an edit of the inventory.
  pins:
    monsterstack.redis: "{{ groups['workers'] | default(groups['managers'], true) }}"

  # Volumes that backup.yml keeps, each with the service that uses it and, if need be, what is run in
  # its container before and after the copy. Redis' append-only files may grow during a copy; only
  # the rewriting of them has to wait.
  backup:
    - name: "{{ stack }}_redis_data"
      service: "{{ stack }}_redis"
      before:
        - sh
        - -ec
        - |
          export REDISCLI_AUTH="$(cat /run/secrets/redis_password)"
          redis-cli -e config set auto-aof-rewrite-percentage 0
          n=0
          while redis-cli -e info persistence | grep -E 'aof_rewrite_(in_progress|scheduled):1'; do
            n=$((n + 1))
            [ $n -lt 120 ]
            sleep 1
          done
      after:
        - sh
        - -ec
        - |
          export REDISCLI_AUTH="$(cat /run/secrets/redis_password)"
          redis-cli -e config set auto-aof-rewrite-percentage 100

  # What is asked for again and again while a rollout is under way.
  probe: {path: /, content_type: text/html, contains: "<title>MonsterStack"}

  # What the stack `edge` leads to the page, where there is one.
  routes:
    - service: frontend
      host: "{{ lookup('ansible.builtin.vars', stack | replace('-', '_') ~ '_settings', default={}).hostname | default('monsterstack.local') }}"
      port: 5000
      answer_within: "{{ lookup('ansible.builtin.vars', stack | replace('-', '_') ~ '_settings', default={}).answer_within | default('5s') }}"

  # What a visitor must get from every node after a deploy.
  smoke:
    - name: the page
      path: /
      content_type: text/html
      contains: "<title>MonsterStack"
    - name: the form
      path: /
      form: {name: Smoke Test}
      content_type: text/html
      contains: Smoke Test
    - name: a picture
      path: /monster/smoke-test?size=80
      content_type: image/png
      png: true
    - name: the picture again, from a cache
      path: /monster/smoke-test?size=80
      content_type: image/png
      header: {X-Cache: lru|redis}

  settings:
    port: 5000                     # published through the routing mesh on every node
    hostname: monsterstack.local   # what Traefik routes to the page, where one runs
    answer_within: 5s              # until the edge asks another task; less can overload a busy stack: docs/edge.md
    spread_by: zone                # node label over which tasks are spread
    drain_seconds: 3               # a task that is to stop serves on for so long, 15 at most: busy nodes hear late of it
    pids: 200                      # processes and threads of one container
    network_mtu: 0                 # 0: Docker's own choice; below a VPN give the tunnel's MTU
    frontend:
      replicas: 3
      max_replicas_per_node: 0     # 0: no limit; start-first needs room for one more
      cpus: {limit: "0.50", reservation: "0.25"}
      memory: {limit: 256M, reservation: 128M}
    imagebackend:
      replicas: 2
      cpus: {limit: "0.30", reservation: "0.10"}
      memory: {limit: 128M, reservation: 64M}
    redis:
      maxmemory: 160mb             # well below the limit: rewriting the append-only file forks
      cpus: {limit: "0.30", reservation: "0.10"}
      memory: {limit: 256M, reservation: 128M}
    rollout:
      parallelism: 1               # one task at a time: a bad release meets one task only
      # Between two tasks. All but the last have to take longer than a bad one needs to be noticed.
      delay: 15s
      # Longer than interval x retries + timeout of the health check + drain_seconds + 7.
      monitor: 40s
    health:
      interval: 5s
      timeout: 3s
      retries: 4
      start_period: 60s
