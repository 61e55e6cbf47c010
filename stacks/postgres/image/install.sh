#!/bin/sh
# Turns Debian into the stack's image.
set -eu

# packages.yml compares this file with the setting.
printf '%s\n' "${PACKAGES:-}" >/srv/added-packages
if wrong=$(tr -s '[:space:]' '\n' </srv/added-packages | grep -Evx '([a-z0-9][a-z0-9.+-]*[a-z0-9+])?'); then
  echo "postgres_env.PACKAGES: $wrong is not a package's name. Separate Debian's names with spaces." >&2
  exit 1
fi

version=${POSTGRES_VERSION:-17}
sed -i "s/^postgresql-17/postgresql-$version/" /srv/packages.txt

with_packages() { cat /srv/packages.txt /srv/added-packages | xargs "$@"; }

if ! with_packages dpkg --status >/dev/null 2>&1; then
  mkdir -p /etc/postgresql-common/createcluster.d
  echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf
  apt-get update
  if ! apt-cache show "postgresql-$version" >/dev/null 2>&1; then
    echo "postgres_env.DEBIAN_IMAGE: it has no PostgreSQL $version. Name docker.io/library/postgres:$version-trixie." >&2
    exit 1
  fi
  with_packages env DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends
  rm -rf /var/lib/apt/lists/*
fi

# Volumes outlive images, so the user's numbers are fixed.
groupmod --non-unique --gid 999 postgres
usermod --non-unique --uid 999 --gid 999 --home /tmp postgres
install -d -o 999 -g 999 -m 700 /data
install -d /repository /restore-from

# The root file system is read-only, so the programs' usual paths lead to /tmp.
rm -rf /etc/pgbackrest /run/postgresql
ln -sf /tmp/pgbackrest.conf /etc/pgbackrest.conf
ln -s /tmp /run/postgresql
ln -s "/usr/lib/postgresql/$version"/bin/* /usr/local/bin/

cat >/usr/local/bin/pgcluster <<'END'
#!/bin/sh
cd /srv && exec python3 -m pgcluster "$@"
END

# PostgreSQL takes any exit code up to 125 for the end of the archive. An outage of the repository
# must stop a recovery, and not complete it with a part of the data.
cat >/usr/local/bin/fetch-wal <<'END'
#!/bin/sh
pgbackrest --stanza=postgres --pg1-path="$PWD" archive-get "$@"
status=$?
[ "$status" -le 1 ] || status=200
exit "$status"
END

chmod 755 /usr/local/bin/pgcluster /usr/local/bin/fetch-wal
python3 -m compileall -q --invalidation-mode unchecked-hash /srv/pgcluster
chmod -R a+rX /srv
