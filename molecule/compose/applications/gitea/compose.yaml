---
services:
  server:
    image: ${REGISTRY:-docker.io}/gitea/gitea:1.25
    container_name: gitea
    restart: unless-stopped
    ports:
      - "3000:3000"
      - "222:22"
    environment:
      USER_UID: 1000
      USER_GID: 1000
      GITEA__DEFAULT__APP_NAME: edition-1
      GITEA__server__ROOT_URL: https://gitea.test/
      GITEA__security__INSTALL_LOCK: true
      GITEA__cron_0X2E_update_checker__ENABLED: false
    volumes:
      - ./gitea:/data
      - /etc/localtime:/etc/localtime:ro
    networks:
      - forge

networks:
  forge:
