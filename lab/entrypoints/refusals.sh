#!/bin/sh
# What the entry points of the official database images refuse. The lab's images and the servers of
# tests/volume_backup begin with this file. A wrong option is left to the real server.

refuse() {
  echo "Error: $*" >&2
  exit 1
}

value_of() {
  eval "printf %s \"\${$1:-}\""
}

# Give each named variable the content of the file in NAME_FILE, or else an empty value.
read_settings() {
  for name; do
    value=$(value_of "$name")
    file=$(value_of "${name}_FILE")
    [ -z "$value" ] || [ -z "$file" ] || refuse "set either $name or ${name}_FILE."
    [ -z "$file" ] || value=$(cat "$file") || refuse "${name}_FILE cannot be read."
    export "$name=$value"
  done
}

check_postgres() {
  read_settings POSTGRES_PASSWORD POSTGRES_USER POSTGRES_DB POSTGRES_INITDB_ARGS
  [ ! -s "$PGDATA/PG_VERSION" ] || return 0
  [ -n "$POSTGRES_PASSWORD" ] || [ "${POSTGRES_HOST_AUTH_METHOD:-}" = trust ] ||
    refuse "a new database needs POSTGRES_PASSWORD."
  [ "$PGDATA" = "/var/lib/postgresql/${PG_MAJOR:-}/docker" ] || return 0
  for folder in /var/lib/postgresql /var/lib/postgresql/data /var/lib/postgresql/*/docker; do
    [ ! -s "$folder/PG_VERSION" ] || refuse "$PGDATA is empty, but $folder has a database."
  done
  if [ "$PG_MAJOR" -ge 18 ] && cut -d' ' -f5 /proc/self/mountinfo | grep -qxF /var/lib/postgresql/data; then
    refuse "this version would not use the mount at /var/lib/postgresql/data."
  fi
}

# $1 is the data directory.
check_mysql() {
  read_settings MYSQL_ROOT_HOST MYSQL_DATABASE MYSQL_USER MYSQL_PASSWORD MYSQL_ROOT_PASSWORD
  [ ! -d "$1/mysql" ] || return 0
  [ -n "$MYSQL_ROOT_PASSWORD${MYSQL_ALLOW_EMPTY_PASSWORD:-}${MYSQL_RANDOM_ROOT_PASSWORD:-}" ] ||
    refuse "a new database needs MYSQL_ROOT_PASSWORD."
  [ "$MYSQL_USER" != root ] || refuse "MYSQL_USER must not be root."
}

# $1 is the data directory. A variable MARIADB_NAME takes the place of MYSQL_NAME.
check_mariadb() {
  for ending in ROOT_HOST DATABASE USER PASSWORD ROOT_PASSWORD; do
    read_settings "MYSQL_$ending" "MARIADB_$ending"
    value=$(value_of "MARIADB_$ending")
    value=${value:-$(value_of "MYSQL_$ending")}
    export "MARIADB_$ending=$value" "MYSQL_$ending=$value"
  done
  read_settings MARIADB_PASSWORD_HASH MARIADB_ROOT_PASSWORD_HASH MARIADB_MASTER_HOST MARIADB_MASTER_PORT \
    MARIADB_USER_HOST MARIADB_REPLICATION_USER MARIADB_REPLICATION_PASSWORD MARIADB_REPLICATION_PASSWORD_HASH
  [ ! -d "$1/mysql" ] || return 0
  plain=$MARIADB_ROOT_PASSWORD${MARIADB_ALLOW_EMPTY_ROOT_PASSWORD:-}${MYSQL_ALLOW_EMPTY_PASSWORD:-}
  plain=$plain${MARIADB_RANDOM_ROOT_PASSWORD:-}${MYSQL_RANDOM_ROOT_PASSWORD:-}
  [ -n "$plain$MARIADB_ROOT_PASSWORD_HASH" ] || refuse "a new database needs MARIADB_ROOT_PASSWORD."
  [ -z "$plain" ] || [ -z "$MARIADB_ROOT_PASSWORD_HASH" ] || refuse "root has both a password and a hash."
  [ -z "$MARIADB_PASSWORD" ] || [ -z "$MARIADB_PASSWORD_HASH" ] || refuse "the user has both a password and a hash."
  if [ -n "$MARIADB_MASTER_HOST" ]; then
    [ -n "$MARIADB_REPLICATION_USER" ] || refuse "a replica needs MARIADB_REPLICATION_USER."
    [ -n "$MARIADB_REPLICATION_PASSWORD" ] || refuse "a replica needs MARIADB_REPLICATION_PASSWORD."
  elif [ -n "$MARIADB_REPLICATION_USER" ]; then
    [ -n "$MARIADB_REPLICATION_PASSWORD$MARIADB_REPLICATION_PASSWORD_HASH" ] ||
      refuse "MARIADB_REPLICATION_USER needs a password or a hash."
  fi
}

check_mongodb() {
  read_settings MONGO_INITDB_ROOT_USERNAME MONGO_INITDB_ROOT_PASSWORD
  [ "${MONGO_INITDB_ROOT_USERNAME:+set}" = "${MONGO_INITDB_ROOT_PASSWORD:+set}" ] ||
    refuse "set both MONGO_INITDB_ROOT_USERNAME and MONGO_INITDB_ROOT_PASSWORD, or neither."
}
