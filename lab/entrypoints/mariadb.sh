#!/bin/sh
# An empty volume gets MARIADB_DATABASE, which belongs to MARIADB_USER with MARIADB_PASSWORD.
set -eu
[ "${1#-}" = "$1" ] || set -- mariadbd "$@"
[ "$1" = mariadbd ] || exec "$@"
check_mariadb /var/lib/mysql
mkdir -p /run/mysqld
chown mysql /run/mysqld
# The lab's machines would need minutes to archive and restore the default log of 96 MB.
cat >/etc/my.cnf <<CNF
[mariadbd]
user = mysql
datadir = /var/lib/mysql
skip-name-resolve
innodb-log-file-size = 8M
CNF

if [ ! -d /var/lib/mysql/mysql ]; then
  cat >/tmp/first.sql <<SQL
FLUSH PRIVILEGES;
ALTER USER root@localhost IDENTIFIED BY '$MARIADB_ROOT_PASSWORD';
SQL
  [ -z "${MARIADB_DATABASE:-}" ] || cat >>/tmp/first.sql <<SQL
CREATE DATABASE \`$MARIADB_DATABASE\`;
GRANT ALL ON \`$MARIADB_DATABASE\`.* TO '$MARIADB_USER'@'%' IDENTIFIED BY '$MARIADB_PASSWORD';
SQL
  mariadb-install-db --skip-test-db --skip-name-resolve --extra-file=/tmp/first.sql
  rm /tmp/first.sql
fi
exec "$@"
