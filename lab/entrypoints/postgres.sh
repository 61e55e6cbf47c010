#!/bin/sh
# An empty volume gets POSTGRES_USER with POSTGRES_PASSWORD, and the database POSTGRES_DB.
set -eu
[ "${1#-}" = "$1" ] || set -- postgres "$@"
[ "$1" = postgres ] || exec "$@"
check_postgres
owner=${POSTGRES_USER:-postgres}
database=${POSTGRES_DB:-$owner}
as_postgres() { start-stop-daemon -S -c 999:999 -x /usr/bin/env -p /none -- "$@"; }

if [ ! -s "$PGDATA/PG_VERSION" ]; then
  printf '%s\n' "$POSTGRES_PASSWORD" >/tmp/password
  as_postgres initdb --auth=trust --no-sync --encoding=UTF8 -U "$owner" --pwfile=/tmp/password
  rm /tmp/password
  echo "host all all all scram-sha-256" >>"$PGDATA/pg_hba.conf"
  echo "listen_addresses = '*'" >>"$PGDATA/postgresql.conf"
  [ "$database" = postgres ] || echo "CREATE DATABASE \"$database\"" | as_postgres postgres --single postgres
  sync
fi
shift
exec start-stop-daemon -S -c 999:999 -x /usr/local/bin/postgres -- "$@"
