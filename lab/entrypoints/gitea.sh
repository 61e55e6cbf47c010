#!/bin/sh
# Gitea keeps everything in /data, runs as USER_UID, and takes settings as GITEA__SECTION__KEY.
set -eu
[ "$1" = gitea ] || exec "$@"
owner=${USER_UID:-1000}:${USER_GID:-1000}
settings=$GITEA_CUSTOM/conf/app.ini
export HOME=/data/git GITEA_WORK_DIR="$GITEA_CUSTOM"
sed -i "s/^git:x:1000:1000/git:x:$owner/" /etc/passwd

if [ ! -e "$settings" ]; then
  mkdir -p "$GITEA_CUSTOM/conf" "$HOME"
  cat >"$settings" <<INI
[server]
APP_DATA_PATH = /data/gitea
[repository]
ROOT = /data/git/repositories
[database]
DB_TYPE = sqlite3
PATH = /data/gitea/gitea.db
INI
  chown -R "$owner" "$GITEA_CUSTOM" "$HOME"
fi
# The last value of a key wins. In a variable's name, _0X2E_ stands for a dot.
env | sed -n 's/_0X2E_/./g; s/^GITEA__\([^=]*\)__\([^=]*=\)/[\1]\n\2/p' >>"$settings"
shift
exec start-stop-daemon -S -c "$owner" -x /usr/local/bin/gitea -- "$@"
