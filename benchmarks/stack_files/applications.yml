---
# What each repository needs on a server at app.example.com. The entries are model-labelled, from
# the repository's own files and instructions, and are no output of the collection.
#
#   setup    the README's steps before `docker compose up`, without those that set an address
#   files    the Compose files that its authors run on a server
#   option   one option of `init`, for a second attempt
#   route    the acceptable targets of the route
#   env      a regular expression for the whole value, by service and variable; unset is empty
#   absent   by service, what its JSON must not match, and what a message about that would match
#   spare    the services that a server behind the edge can do without
#   unmet    what no Compose file can correct, and what a message about that would match
templates:
  testdrivenio/django-on-docker:
    commit: 26be9cd5f891734425e4fe754d6340b92180b471
    setup: cp .env.prod-sample .env.prod; cp .env.prod.db-sample .env.prod.db
    files: [docker-compose.prod.yml]
    option: --compose-file docker-compose.prod.yml
    route: ["nginx:80"]
    env:
      # Django's CSRF check needs the scheme, which gunicorn takes only from trusted addresses.
      web: {DJANGO_ALLOWED_HOSTS: &listed '(.*[ ,])?(app\.example\.com|\*)([ ,].*)?', FORWARDED_ALLOW_IPS: .+}
  testdrivenio/flask-on-docker:
    commit: 118d862525ae5dd259a15df74230f3cf43bb052b
    setup: cp .env.prod-sample .env.prod; cp .env.prod.db-sample .env.prod.db
    files: [docker-compose.prod.yml]
    option: --compose-file docker-compose.prod.yml
    route: ["nginx:80"]
  LondonAppDeveloper/deploy-django-with-docker-compose:
    commit: 3b5991465758ef4693c1a3a1e1d6739fc9ae01d1
    setup: cp .env.sample .env
    files: [docker-compose-deploy.yml]
    option: --compose-file docker-compose-deploy.yml
    route: ["proxy:8000"]
    env:
      app: {ALLOWED_HOSTS: *listed}
  amerkurev/django-docker-template:
    commit: 93895d4d6b854da881df6e2dccc80517865f4e67
    files: [docker-compose.yml]
    option: --compose-file docker-compose.yml
    route: ["reverse-proxy:80"]
    env:
      django: {DJANGO_ALLOWED_HOSTS: *listed}
    absent:
      # Its own Traefik replaces X-Forwarded-Proto, and Django's CSRF check then fails.
      reverse-proxy: {'(?i)^(?!.*forwardedheaders).*?traefik:v2': forwardedheaders|CSRF}
      django: {'"Host\(`127[^"]*`localhost`\)"': 'Host\(|routers\.development'}
  nickjj/docker-django-example:
    commit: 25de410956b80fe4e3388296a58106c03b5b3647
    setup: cp .env.example .env
    files: [compose.yaml]
    route: ["web:8000"]
    spare: [js, css]
    env:
      web: {DEBUG: '(?i:false)?', ALLOWED_HOSTS: *listed}
    absent:
      web: &code {'"target": "/app"': /app\b}
  nickjj/docker-rails-example:
    commit: 5f7b18138c584f247c6c95d941a0daec89c2e97a
    setup: cp .env.example .env
    files: [compose.yaml]
    option: --service web
    route: ["web:8000"]
    spare: [js, css]
    env:
      web: {RAILS_ENV: '(production)?'}
    absent:
      web: *code
  ryanwi/rails7-on-docker:
    commit: 640d00220cc16d2ae36d0a9cd25e98654cf001cc
    setup: cp .env.example .env
    files: [compose.yaml]
    route: ["web:3000"]
    absent:
      web: {'"target": "/usr/src/app"': /usr/src/app}
    unmet: {its image is for development: '(?i)development'}
  wsvincent/lithium:
    commit: 14c0374eaab52dc49898229ffe9a3e8f0e0e51c2
    files: [docker-compose.yml]
    route: ["web:8000"]
    absent:
      web: {runserver: runserver|development server, '"target": "/code"': /code\b}
    # Its settings.py allows only localhost. Only a release observes that, so no message is due here.
  fastapi/full-stack-fastapi-template:
    commit: 68adb40d37425f6f8668ec7e5a054500d045e43e
    files: [compose.yml, compose.deploy.yml]
    option: --compose-file compose.yml,compose.deploy.yml
    route: ["backend:8000"]
    spare: [proxy, adminer]
    env:
      backend: {FRONTEND_HOST: &url 'https://app\.example\.com/?'}
  dunglas/symfony-docker:
    commit: 275b3d8047dcd2fa8539a95147aead21e8e9706f
    setup: printf 'APP_SECRET=made-up\nCADDY_MERCURE_JWT_SECRET=made-up\n' >.env
    files: [compose.yaml, compose.prod.yaml]
    option: --compose-file compose.yaml,compose.prod.yaml
    route: ["php:80"]
    env:
      php:
        # With a bare name, its Caddy redirects every request to HTTPS.
        SERVER_NAME: '(:80|http://app\.example\.com|app\.example\.com:80)(,.*)?'
        DEFAULT_URI: 'https://app\.example\.com(:443)?'
        MERCURE_PUBLIC_URL: 'https://app\.example\.com(:443)?/\.well-known/mercure'
  hagopj13/node-express-boilerplate:
    commit: 179ae84efec61b14206d0305d941daed6c6d07f9
    setup: cp .env.example .env
    files: [docker-compose.yml, docker-compose.prod.yml]
    option: --compose-file docker-compose.yml,docker-compose.prod.yml
    route: ["node-app:3000"]
    absent:
      node-app: {'"target": "/usr/src/node-app"': /usr/src/node-app}
  brocoders/nestjs-boilerplate:
    commit: 9620f159eefe38f47747d02ab162852367c5472c
    setup: cp env-example-relational .env
    files: [docker-compose.yaml]
    option: --service api
    route: ["api:3001"]
    spare: [adminer]
    # The image has a copy of .env, which the environment overrides.
    env:
      api: {BACKEND_DOMAIN: *url, NODE_ENV: production}
  BretFisher/node-docker-good-defaults:
    commit: efd0e94f77823c23713dbf65eff9ae2fd0091629
    files: [docker-compose.yml]
    route: ["node:3000"]
    absent:
      node: {nodemon: nodemon|development server, '"target": "/opt/node_app/app"': /opt/node_app/app}
  Sanjeev-Thiyagarajan/node-docker:
    commit: 4610bda868bc496775dc7839a5ed0e21caa21c08
    setup: >-
      printf '\n%s=made-up' MONGO_USER MONGO_PASSWORD SESSION_SECRET
      MONGO_INITDB_ROOT_USERNAME MONGO_INITDB_ROOT_PASSWORD >>.env
    files: [docker-compose.yml, docker-compose.prod.yml]
    option: --compose-file docker-compose.yml,docker-compose.prod.yml
    route: ["nginx:80", "node-app:3000"]
    spare: [nginx]
  bezkoder/docker-compose-nodejs-mysql:
    commit: 8dc6b5eb6d1ee0723850aaf9eb194911b0b3a019
    files: [docker-compose.yml]
    route: ["app:8080"]
products:
  healthchecks/healthchecks:
    commit: 29b5ec251059034b79e0120e2ff0c3e35d7bd9f8
    setup: cp docker/.env.example docker/.env
    files: [docker/docker-compose.yml]
    option: --compose-file docker/docker-compose.yml
    route: ["web:8000"]
    env:
      web: {SITE_ROOT: *url, ALLOWED_HOSTS: *listed, PING_ENDPOINT: '(https://app\.example\.com/ping/)?'}
  umami-software/umami:
    commit: c0ea3aefbee7a3429ee2f824b06dc4a9dbe0b7e1
    files: [docker-compose.yml]
    route: ["umami:3000"]
  plausible/community-edition:
    commit: 4ebc0f66316d9256b9a7d59fb664e8b820814017
    setup: sed -i "s/^SECRET_KEY_BASE=.*/SECRET_KEY_BASE=$(printf %064d 1)/" plausible-conf.env
    files: [docker-compose.yml]
    route: ["plausible:8000"]
    env:
      plausible: {BASE_URL: *url}
  docmost/docmost:
    commit: 549cf7c0053bb4f4c3c4e08d588b1f0c69297daf
    setup: sed -i "s/REPLACE_WITH_LONG_SECRET/made-up$(printf %032d 1)/" docker-compose.yml
    files: [docker-compose.yml]
    route: ["docmost:3000"]
    env:
      docmost: {APP_URL: *url}
  linkwarden/linkwarden:
    commit: 7550ebb8907e0cd22e8b3e0785bf3da03ab96e3a
    setup: sed -E 's/^(NEXTAUTH_SECRET|POSTGRES_PASSWORD|MEILI_MASTER_KEY)=/&made-up/' .env.sample >.env
    files: [docker-compose.yml]
    route: ["linkwarden:3000"]
    env:
      linkwarden: {NEXTAUTH_URL: 'https://app\.example\.com/api/v1/auth'}
  sissbruecker/linkding:
    commit: 65813a75404b1319aca8b09700fadc0b15adabaf
    setup: cp .env.sample .env
    files: [docker-compose.yml]
    route: ["linkding:9090"]
  WeblateOrg/docker-compose:
    commit: 7c74639133eb2ad67a4b6f0a5ab6e210d13e5588
    files: [docker-compose.yml]
    option: --http-port 8080
    route: ["weblate:8080"]
    env:
      weblate: {WEBLATE_SITE_DOMAIN: &host 'app\.example\.com', WEBLATE_ENABLE_HTTPS: '(?i:1|true)'}
  thedevs-network/kutt:
    commit: fc832d7e7243d5472714e17abfe84b908901e1a7
    setup: sed 's/^JWT_SECRET=/&made-up/' .example.env >.env
    files: [docker-compose.yml]
    option: --compose-file docker-compose.yml
    route: ["server:3000"]
    # The image has a copy of .env, which the environment overrides.
    env:
      server: {DEFAULT_DOMAIN: *host}
  plankanban/planka:
    commit: a8dcd7cef3ee8d19ad05b8c734ac43f3103489e8
    files: [docker-compose.yml]
    route: ["planka:1337"]
    env:
      planka: {BASE_URL: *url}
  hedgedoc/container:
    commit: 81748a94f88b7b9cd9c26b04b7554d7c5046e823
    files: [docker-compose.yml]
    route: ["app:3000"]
    env:
      app: {CMD_DOMAIN: *host, CMD_PROTOCOL_USESSL: "true", CMD_URL_ADDPORT: '(false)?'}
    absent:
      # PostgreSQL 18 does not start with this mount.
      database: {'"target": "/var/lib/postgresql/data"': /var/lib/postgresql/data}
  louislam/uptime-kuma:
    commit: 6398a9581d1c3c427a7536559f47ccf45dac08b4
    files: [compose.yaml]
    route: ["uptime-kuma:3001"]
  spiral-project/ihatemoney:
    commit: 52e5720ec78d32eab963cd7e73d4826ae3a16950
    files: [docker-compose.yml]
    route: ["ihatemoney:8000"]
    absent:
      # No server has this folder.
      ihatemoney: {/path/to/local: /path/to/local}
  taigaio/taiga-docker:
    commit: 83d19c57296116f57589f378a07747915e56f439
    files: [docker-compose.yml]
    route: ["taiga-gateway:80"]
    env:
      taiga-back: {TAIGA_SITES_DOMAIN: *host, TAIGA_SITES_SCHEME: https}
      taiga-async: {TAIGA_SITES_DOMAIN: *host, TAIGA_SITES_SCHEME: https}
      taiga-front: {TAIGA_URL: *url, TAIGA_WEBSOCKETS_URL: 'wss://app\.example\.com'}
  wger-project/docker:
    commit: 800fe02e75fadf62f6cba5fd810f6c496f98ea3f
    files: [docker-compose.yml]
    route: ["nginx:80"]
    env:
      web: {SITE_URL: *url, CSRF_TRUSTED_ORIGINS: '(.*[ ,])?https://app\.example\.com([ ,].*)?'}
  zammad/zammad-docker-compose:
    commit: 73d09fd56919bb93e1de68aafa5d2efcbc5c5768
    files: [docker-compose.yml]
    route: ["zammad-nginx:8080"]
    env:
      # Its nginx replaces X-Forwarded-Proto with this value.
      zammad-nginx: {NGINX_SERVER_SCHEME: https}
