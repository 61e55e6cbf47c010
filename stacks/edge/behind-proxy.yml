---
# Laid over docker-stack.yml if TRUSTED_PROXIES is set. docs/edge.md says how to use it.
#
# Traefik's allow lists, rate limits and rules see only the address of a connection. So a request passes it twice: the
# entry point `front` sends it to `forwarder`, which finds the client's address and opens a connection to `websecure`
# in that client's name, with the PROXY protocol. No route needs to know of the proxies.
services:
  proxy:
    # `command` follows these options.
    entrypoint:
      - traefik
      - --entrypoints.front.address=:8444
      - --entrypoints.front.http.tls=true
      - --entrypoints.front.http.aliasheadersstrategy=delete
      - --entrypoints.front.http.maxheaderbytes=${MAX_HEADER_BYTES}
      - --entrypoints.front.transport.respondingtimeouts.readtimeout=${READ_TIMEOUT}
      - --entrypoints.front.transport.lifecycle.requestacceptgracetimeout=5s
      - --entrypoints.front.transport.lifecycle.gracetimeout=${DRAIN}
      - --entrypoints.web.http.maxheaderbytes=${MAX_HEADER_BYTES}
      - --entrypoints.web.transport.respondingtimeouts.readtimeout=${READ_TIMEOUT}
      - --entrypoints.web.transport.lifecycle.gracetimeout=${DRAIN}
      # Traefik removes the forwarded headers of everybody else, and ignores their PROXY headers.
      - --entrypoints.front.forwardedheaders.trustedips=${TRUSTED_PROXIES}
      - --entrypoints.front.proxyprotocol.trustedips=${TRUSTED_PROXIES}
      - --entrypoints.web.forwardedheaders.trustedips=${TRUSTED_PROXIES}
      - --entrypoints.web.proxyprotocol.trustedips=${TRUSTED_PROXIES}
      - --entrypoints.websecure.proxyprotocol.trustedips=${FORWARDER_SUBNET}
    ports:
      - {target: 8444, published: 443, protocol: tcp, mode: host}
    networks: [forward]

  forwarder:
    image: ${SOCKET_IMAGE}
    entrypoint: [sh, -ec]
    command:
      - |
        echo "$$TRUSTED_PROXIES" | tr ', ' '\n\n' >/tmp/trusted
        exec haproxy -db -f /run/edge/haproxy.cfg
    environment: {TRUSTED_PROXIES: "${TRUSTED_PROXIES}"}
    user: "65532:65532"
    read_only: true
    cap_drop: [ALL]
    configs:
      - {source: forwarder, target: /run/edge/haproxy.cfg}
    volumes:
      - {type: tmpfs, target: /tmp}
    networks: [forward]
    stop_signal: SIGUSR1  # HAProxy finishes its open connections
    stop_grace_period: 30s
    healthcheck:
      # The image may have no network client, so the check looks for a socket that listens on port 8080.
      test: [CMD, grep, -q, ":1F90 00000000:0000 0A", /proc/net/tcp]
      interval: 10s
      timeout: 3s
      retries: 2
      start_period: 30s
      start_interval: 1s
    deploy:
      mode: global
      placement: {constraints: ["${NODES}"]}
      update_config: {order: start-first, monitor: 60s, failure_action: rollback}
      resources:
        limits: {cpus: "${PROXY_CPUS}", memory: "${PROXY_MEMORY}", pids: 256}
      labels:
        traefik.enable: "true"
        traefik.swarm.lbswarm: "true"
        traefik.swarm.network: edge_forward
        # On `web` these two come after the ACME challenge and before the redirect to HTTPS. The second pass is logged.
        traefik.http.routers.edge_forward.entrypoints: web,front
        traefik.http.routers.edge_forward.rule: HeaderRegexp(`X-Forwarded-Proto`, `(?i)^(https|wss)`)
        traefik.http.routers.edge_forward.priority: "1200000"
        traefik.http.routers.edge_forward.middlewares: edge_forward
        traefik.http.routers.edge_forward.service: edge_forward
        traefik.http.routers.edge_forward.observability.accesslogs: "false"
        traefik.http.routers.edge_forward.observability.metrics: "false"
        traefik.http.routers.edge_grpc.entrypoints: web,front
        traefik.http.routers.edge_grpc.rule: >-
          HeaderRegexp(`X-Forwarded-Proto`, `(?i)^https`) && HeaderRegexp(`Content-Type`, `^application/grpc`)
        traefik.http.routers.edge_grpc.priority: "1200001"
        traefik.http.routers.edge_grpc.service: edge_grpc
        traefik.http.routers.edge_grpc.observability.accesslogs: "false"
        traefik.http.routers.edge_grpc.observability.metrics: "false"
        # The client used HTTP, and the proxy came by HTTPS.
        traefik.http.routers.edge_plain.entrypoints: front
        traefik.http.routers.edge_plain.rule: PathRegexp(`.*`)
        traefik.http.routers.edge_plain.priority: "1"
        traefik.http.routers.edge_plain.middlewares: edge_plain
        traefik.http.routers.edge_plain.service: edge_forward
        traefik.http.middlewares.edge_plain.redirectscheme.scheme: https
        traefik.http.middlewares.edge_plain.redirectscheme.permanent: "true"
        traefik.http.middlewares.edge_forward.retry.attempts: "5"
        traefik.http.services.edge_forward.loadbalancer.server.port: "8080"
        traefik.http.services.edge_grpc.loadbalancer.server.port: "8080"
        traefik.http.services.edge_grpc.loadbalancer.server.scheme: h2c

networks:
  # Only the proxies and the forwarders are in it, so nobody else can name a client's address.
  forward:
    driver: overlay
    internal: true
    driver_opts: {encrypted: "true"}
    ipam: {config: [{subnet: "${FORWARDER_SUBNET}"}]}

configs:
  forwarder:
    content: |
      global
        maxconn 4000
        nbthread 2
        tune.bufsize ${MAX_HEADER_BYTES}
        tune.http.maxhdr 1000
      resolvers docker
        parse-resolv-conf
      defaults
        mode http
        retries 4
        timeout connect ${DIAL_TIMEOUT}
        timeout client 24d
        timeout server 24d
        timeout client-fin 5s
        option abortonclose
        option tcpka
        clitcpka-idle 60s
        srvtcpka-idle 60s
        default-server resolvers docker resolve-prefer ipv4 init-addr last,libc,none ssl verify none send-proxy-v2
      frontend front
        bind :8080
        # Traefik has appended its own peer. From there each trusted proxy names the address before it; some add a port.
        acl trusted var(txn.client) -m ip -f /tmp/trusted
        http-request replace-value x-forwarded-for '^([0-9.]+|\[.*\]):[0-9]+$$' '\1'
        http-request replace-value x-forwarded-for '^\[(.*)\]$$' '\1'
        http-request set-var(txn.client) req.hdr(x-forwarded-for,-1)
        http-request set-src var(txn.client)
        http-request set-var(txn.client) req.hdr(x-forwarded-for,-2) if trusted
        http-request set-var(txn.client) req.hdr(x-forwarded-for,-3) if trusted
        http-request set-var(txn.client) req.hdr(x-forwarded-for,-4) if trusted
        http-request set-var(txn.client) req.hdr(x-forwarded-for,-5) if trusted
        http-request set-var(txn.client) req.hdr(x-forwarded-for,-6) if trusted
        http-request set-src var(txn.client)
        # With one port for all, a client's requests can share a connection.
        http-request set-src-port int(1)
        use_backend grpc if { fc_http_major 2 }
        use_backend uploads if { req.hdr_val(content-length) gt 16384 }
        use_backend uploads if { req.hdr(transfer-encoding) -m found } || { req.hdr(upgrade) -m found }
        default_backend pages
      # tcp-ut ends a kept connection to a dead node, but also one whose peer pauses reading. So a request that can
      # fill the TCP window gets a new connection without it. HTTP/2 has its own flow control.
      backend uploads
        option http-server-close
        srvtcpka-intvl 2s
        srvtcpka-cnt 3
        server proxy edge_proxy:8443 alpn http/1.1 sni req.hdr(host),host_only,rtrim(.)
      backend pages
        server proxy edge_proxy:8443 alpn http/1.1 sni req.hdr(host),host_only,rtrim(.) tcp-ut 5s
      backend grpc
        server proxy edge_proxy:8443 alpn h2 sni req.hdr(host),host_only,rtrim(.) tcp-ut 5s
