---
services:
  # Its uploads are in the image's VOLUME.
  wordpress:
    image: ${REGISTRY:-docker.io}/library/wordpress:6.8
    restart: always
    ports:
      - "8080:80"
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: blog
      WORDPRESS_DB_USER: blog
      WORDPRESS_DB_PASSWORD: ${DB_PASSWORD}
      WORDPRESS_CONFIG_EXTRA: |
        define('WP_HTTP_BLOCK_EXTERNAL', true);
        define('DISABLE_WP_CRON', true);
        header('X-Edition: edition-1');
    depends_on:
      - db

  db:
    image: ${REGISTRY:-docker.io}/library/mariadb:11.8
    restart: always
    ports:
      - "127.0.0.1:3306:3306"
    environment:
      MARIADB_ROOT_PASSWORD: ${ADMIN_PASSWORD}
      MARIADB_DATABASE: blog
      MARIADB_USER: blog
      MARIADB_PASSWORD: ${DB_PASSWORD}
    volumes:
      - db:/var/lib/mysql

volumes:
  db:
