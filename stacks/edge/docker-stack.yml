---
# The way in from outside: HTTPS for all stacks. docs/edge.md says what it does and how to use it.
services:
  # On each node of the edge one Traefik, with the node's own ports 80 and 443: only so it hears the
  # visitor's address.
  proxy:
    image: ${PROXY_IMAGE}
    command:
      - --global.checknewversion=false
      - --log.level=${LOG_LEVEL}
      - --accesslog=${ACCESS_LOG}
      - --entrypoints.web.address=:8080
      - --entrypoints.web.http.redirections.entrypoint.to=:443
      - --entrypoints.web.http.redirections.entrypoint.scheme=https
      - --entrypoints.web.http.redirections.entrypoint.priority=1000000
      - --entrypoints.websecure.address=:8443
      - --entrypoints.websecure.asdefault=true
      - --entrypoints.websecure.http.tls=true
      - --entrypoints.websecure.http.middlewares=edge@file
      # X_Forwarded_For is X-Forwarded-For to many frameworks: only Traefik's own reaches them.
      - --entrypoints.websecure.http.aliasheadersstrategy=delete
      - --entrypoints.websecure.http.maxheaderbytes=${MAX_HEADER_BYTES}
      - --entrypoints.websecure.transport.respondingtimeouts.readtimeout=${READ_TIMEOUT}
      # A proxy that is to stop says so on its health page first and answers everybody meanwhile: the
      # address moves, and balancers in front of it turn away.
      - --entrypoints.web.transport.lifecycle.requestacceptgracetimeout=5s
      - --entrypoints.websecure.transport.lifecycle.requestacceptgracetimeout=5s
      - --entrypoints.websecure.transport.lifecycle.gracetimeout=${DRAIN}
      # Health and metrics: no port of the node leads here.
      - --entrypoints.health.address=:8082
      - --ping=true
      - --ping.manualrouting=true
      - --metrics.prometheus=true
      - --metrics.prometheus.entrypoint=health
      # Certificates and rules that the service `files` writes.
      - --providers.file.directory=/files
      # What runs, by the labels of the services. An error here changes no route.
      # By whole names, for a stack in the network edge may have a service of the same short one.
      - --providers.swarm.endpoint=tcp://edge_socket:2375
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.network=edge
      - --providers.swarm.refreshseconds=${REFRESH_SECONDS}
      - --providers.swarm.httpclienttimeout=5s
      # A task on a node without power answers nobody: the next attempt goes to another one.
      - --serverstransport.forwardingtimeouts.dialtimeout=${DIAL_TIMEOUT}
      # Swarm gives a task to each connection. One that is kept for long leads all visitors of a quiet
      # stack to the same task, past a canary, or to a node without power.
      - --serverstransport.forwardingtimeouts.idleconntimeout=20ms
      # A Traefik that cannot load passthrough.go exits, so its update is rolled back.
      - --experimental.localplugins.passthrough.modulename=edge/passthrough
      - --experimental.abortonpluginfailure=true
    environment: {EDGE_PLUGIN: passthrough}  # the rules read it
    working_dir: /  # Traefik looks for plugins-local there
    configs:
      - {source: plugin, target: /plugins-local/src/edge/passthrough/passthrough.go}
      - {source: plugin_manifest, target: /plugins-local/src/edge/passthrough/.traefik.yml}
    user: "65532:65532"
    read_only: true
    cap_drop: [ALL]
    ports:
      - {target: 8080, published: 80, protocol: tcp, mode: host}
      - {target: 8443, published: 443, protocol: tcp, mode: host}
    volumes: ["files:/files:ro"]
    networks: [edge, engine]
    stop_grace_period: 40s
    healthcheck:
      test: [CMD, wget, -q, -O, /dev/null, "http://127.0.0.1:8082/ping"]
      interval: 10s
      timeout: 3s
      retries: 2
      start_period: 60s
      start_interval: 1s
    deploy:
      mode: global
      placement: {constraints: ["${NODES}"]}
      update_config: {order: stop-first, delay: 5s, monitor: 65s, failure_action: rollback}
      rollback_config: {order: stop-first, delay: 5s}
      resources:
        limits: {cpus: "${PROXY_CPUS}", memory: "${PROXY_MEMORY}"}
        reservations: {memory: 64M}

  # Gives the proxy beside it its rules and certificates, without a restart of the proxy.
  files:
    image: ${PROXY_IMAGE}
    entrypoint: [sh, -ec]
    command:
      - |
        # Where nobody renews certificates by ACME any more, those that are left would end one day.
        [ -n "$$ACME_EMAIL" ] || rm -f /files/acme.yml
        for name in rules certificates; do
          rm -f /files/$$name.new
          cp /run/edge/$$name.yml /files/$$name.new
          chmod 440 /files/$$name.new
          chown 65532:0 /files/$$name.new
          mv /files/$$name.new /files/$$name.yml
        done
        trap 'exit 0' TERM
        sleep infinity & wait
    environment: {ACME_EMAIL: "${ACME_EMAIL}"}
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN]
    configs:
      - {source: rules, target: /run/edge/rules.yml}
    secrets:
      - {source: certificates, target: /run/edge/certificates.yml}
    volumes: ["files:/files"]
    stop_grace_period: 5s
    deploy:
      mode: global
      placement: {constraints: ["${NODES}"]}
      update_config: {order: start-first, monitor: 20s, failure_action: rollback}
      resources:
        limits: {cpus: "0.10", memory: 32M}
      labels:
        # Preflight reads this label, and rejects an older checkout that would turn a limit off.
        monsterstack.swarm.limits: "{average: ${RATE_LIMIT}, stsSeconds: ${HSTS_SECONDS}}"

  # Reads what runs from the managers' engines. It answers only what Traefik asks for.
  socket:
    image: ${SOCKET_IMAGE}
    command: [haproxy, -W, -db, -f, /run/edge/haproxy.cfg]
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    configs:
      - {source: socket, target: /run/edge/haproxy.cfg}
    volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"]
    networks: [engine]
    stop_grace_period: 5s
    deploy:
      mode: global
      placement: {constraints: [node.role == manager]}
      update_config: {order: start-first, monitor: 20s, failure_action: rollback}
      resources:
        limits: {cpus: "0.20", memory: 64M}

  # What visitors see while nobody answers, or while maintenance_page.yml says so.
  pages:
    image: ${SOCKET_IMAGE}
    command: [haproxy, -W, -db, -f, /run/edge/haproxy.cfg]
    environment: {PAGE_TITLE: "${PAGE_TITLE}", PAGE_TEXT: "${PAGE_TEXT}"}
    user: "65532:65532"
    read_only: true
    cap_drop: [ALL]
    configs:
      - {source: pages, target: /run/edge/haproxy.cfg}
      - {source: page, target: /run/edge/page.html}
    networks: [engine]
    stop_grace_period: 5s
    deploy:
      replicas: 2
      placement: {constraints: ["${NODES}"]}
      update_config: {order: start-first, monitor: 20s, failure_action: rollback}
      resources:
        limits: {cpus: "0.20", memory: 64M}

  # Certificates by ACME (Let's Encrypt): runs where the inventory has ACME_EMAIL in edge_env. Each
  # node has one of these beside its proxy, and they share what they get.
  acme:
    image: edge/acme
    build:
      context: acme
      args: {PYTHON_IMAGE: "${PYTHON_IMAGE}", ACME_DNS_PROVIDER: "${ACME_DNS_PROVIDER}"}
    profiles: [acme]
    environment:
      ACME_EMAIL: ${ACME_EMAIL}
      ACME_SERVER: ${ACME_SERVER}
      ACME_ROOT: ${ACME_ROOT}
      ACME_DNS_HOOK: ${ACME_DNS_HOOK}
      RETRY_SECONDS: ${ACME_RETRY_SECONDS}
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN]
    secrets: [names, peers, dns_token]
    volumes:
      - files:/files
      - acme:/state
      - {type: tmpfs, target: /tmp}  # Docker's client passes the key `tmpfs` over
    networks: [engine, out]
    healthcheck:
      test: [CMD, python3, /srv/acme.py, healthy]
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 20s
      start_interval: 1s
    deploy:
      mode: global
      placement: {constraints: ["${NODES}"]}
      update_config: {order: stop-first, monitor: 50s, failure_action: rollback}
      resources:
        limits: {cpus: "0.50", memory: 128M}

networks:
  # Every service that is to be reached from outside is in it. The first release of a stack makes it.
  edge: {external: true}
  engine:
    driver: overlay
    internal: true
    driver_opts: {encrypted: "true"}
  # The way to the certification authority: `engine` has none. Docker looks names up here first, so
  # what the nodes tell each other comes this way too.
  out:
    driver: overlay
    driver_opts: {encrypted: "true"}

volumes:
  files: {}
  acme: {}

secrets:
  # definition.yml makes them.
  certificates: {external: true}
  names: {external: true}
  peers: {external: true}
  dns_token: {external: true}

configs:
  plugin: {file: passthrough.go}
  plugin_manifest:
    content: |
      displayName: passthrough
      summary: Passes on what the application said.
      type: middleware
      import: edge/passthrough
      testData: {}
  rules:
    content: |
      http:
        routers:
          health:
            entryPoints: [health]
            rule: Path(`/ping`)
            service: ping@internal
          # What the nodes themselves ask, so the whole way through the node's port is checked.
          health-outside:
            entryPoints: [web]
            rule: Host(`edge.invalid`) && Path(`/ping`)
            priority: 2000000
            service: ping@internal
          # For a load balancer in front, whose checks may have any host name or none.
          health-balancer:
            entryPoints: [web]
            rule: Path(`/.well-known/edge-health`)
            priority: 2000000
            service: ping@internal
          # A certification authority asks by HTTP whether a name is ours.
          acme:
            entryPoints: [web]
            rule: PathPrefix(`/.well-known/acme-challenge/`)
            priority: 1500000
            service: acme
          # Routes are missing while the proxy starts, and until a recovery has released their stack. Clients and
          # search engines try again after a 503, but take a 404 for final.
          no-route:
            entryPoints: [websecure${TRUSTED_PROXIES:+, front}]
            rule: PathRegexp(`.*`)
            priority: -1
            middlewares: &no-route [no-route-mark, no-route-page]
            service: nobody
            observability: {metrics: false}
          # Without the forwarder's route, a proxy in front would be redirected to the URL that it requests.
          no-forwarder:
            entryPoints: [web]
            rule: HeaderRegexp(`X-Forwarded-Proto`, `(?i)^(https|wss)`)
            priority: 1100000
            middlewares: *no-route
            service: nobody
            observability: {metrics: false}
        services:
          # Traefik itself responds with 503, because the service `pages` may be starting too.
          nobody:
            loadBalancer: {servers: []}
          acme:
            loadBalancer: {servers: [{url: "http://edge_acme:8080"}]}
          pages:
            loadBalancer: {servers: [{url: "http://edge_pages:8080"}]}
          error-page:
            loadBalancer: {servers: [{url: "http://edge_pages:8080"}]}
            middlewares: [edge-headers]
        middlewares:
          # Traefik renders this file as a template, comments included. During an update a proxy
          # without the plugin reads it too, and an unknown middleware would end all its routes.
          edge:
            chain:
              middlewares:
                - edge-limit
                # {{ if env "EDGE_PLUGIN" }}
                - edge-request
                - edge-unanswered-page
                - edge-unanswered-retry
                - edge-reconnect
                - edge-passthrough
                # {{ else }}
                - edge-headers
                - edge-errors
                - edge-retry
                # {{ end }}
          # A release's route check reads this header.
          no-route-mark:
            headers: {customResponseHeaders: {X-Edge-Route: none}, customRequestHeaders: {X-Edge-Message: ""}}
          no-route-page:
            errors: {status: ["503"], service: error-page, query: /}
          edge-limit:
            rateLimit: {average: ${RATE_LIMIT}, burst: ${RATE_BURST}}
          edge-headers:
            headers:
              contentTypeNosniff: true
              referrerPolicy: "${REFERRER_POLICY}"
              customFrameOptionsValue: "${FRAME_OPTIONS}"
              stsSeconds: ${HSTS_SECONDS}
              forceSTSHeader: true  # the request for the error page has no TLS
              customRequestHeaders: {X-Edge-Message: ""}
          # Clients must not choose the page's text.
          edge-request:
            headers: {customRequestHeaders: {X-Edge-Message: ""}}
          # The plugin reports 1502 or 1504 if no task answered.
          edge-passthrough:
            plugin:
              passthrough:
                referrerPolicy: "${REFERRER_POLICY}"
                frameOptions: "${FRAME_OPTIONS}"
                stsSeconds: "${HSTS_SECONDS}"
          edge-unanswered-page:
            errors: {status: ["1502", "1504"], statusRewrites: {"1502": 502, "1504": 504}, service: error-page, query: /}
          # A request that no task took, or that a proxy or node ate, goes to another task. A POST
          # is sent again only if no task can have seen it. Traefik makes room for the largest body
          # that it would repeat with each request: 2 MB of it took four fifths of its processor time.
          edge-unanswered-retry:
            retry: {attempts: 5, timeout: 10s, status: ["1502", "1504"], maxRequestBodyBytes: 16384}
          # For some seconds Swarm still sends every second or third connection to a dead node's relay.
          # So each attempt may connect twice, and the random pause keeps it out of step with Swarm's turns.
          edge-reconnect:
            retry: {attempts: 2, initialInterval: 100ms}
          # Without the plugin, an application's own 502 and 504 count as failed attempts.
          edge-errors:
            errors: {status: ["502", "504"], service: pages, query: /}
          edge-retry:
            retry: {attempts: 5, timeout: 10s, status: ["502", "504"], maxRequestBodyBytes: 16384}
        # How long a route waits for the first byte of an answer before it asks another task.
        serversTransports:
          answer-1s: {forwardingTimeouts: {dialTimeout: ${DIAL_TIMEOUT}, idleConnTimeout: 20ms, responseHeaderTimeout: 1s}}
          answer-2s: {forwardingTimeouts: {dialTimeout: ${DIAL_TIMEOUT}, idleConnTimeout: 20ms, responseHeaderTimeout: 2s}}
          answer-5s: {forwardingTimeouts: {dialTimeout: ${DIAL_TIMEOUT}, idleConnTimeout: 20ms, responseHeaderTimeout: 5s}}
          answer-10s: {forwardingTimeouts: {dialTimeout: ${DIAL_TIMEOUT}, idleConnTimeout: 20ms, responseHeaderTimeout: 10s}}
  pages:
    content: |
      global
        maxconn 2000
      defaults
        mode http
        timeout connect 2s
        timeout client 10s
        timeout server 10s
      frontend pages
        bind :8080
        http-request set-var(txn.text) env(PAGE_TEXT)
        http-request set-var(txn.text) req.fhdr(x-edge-message) if { req.fhdr(x-edge-message) -m found }
        http-request return status 503 hdr Retry-After 60 hdr Cache-Control no-store content-type "text/html; charset=utf-8" lf-file /run/edge/page.html
  page:
    content: |
      <!doctype html>
      <html lang="en">
      <meta charset="utf-8">
      <meta name="viewport" content="width=device-width">
      <title>%[env(PAGE_TITLE)]</title>
      <style>
        body { font: 1.1rem/1.6 system-ui, sans-serif; max-width: 32rem; margin: 20vh auto; padding: 0 1rem }
      </style>
      <h1>%[env(PAGE_TITLE)]</h1>
      <p>%[var(txn.text)]</p>
  socket:
    content: |
      global
        maxconn 500
      defaults
        mode http
        timeout connect 2s
        timeout client 30s
        timeout server 10s
      frontend traefik
        bind :2375
        acl asked path_reg ^(/v[0-9.]+)?/(_ping|version|services|tasks|networks|nodes/[a-z0-9]+)$$
        http-request deny unless asked METH_GET or asked { method HEAD }
        default_backend engine
      backend engine
        server engine unix@/var/run/docker.sock
