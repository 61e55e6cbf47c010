#!/bin/sh
# provider.sh PASSWORD: what a provider and the first boot do to a server.
set -eu
useradd --create-home --groups sudo --shell /bin/bash deploy
echo "deploy:$1" | chpasswd
cp -R /home/ops/.ssh /home/deploy/
chown -R deploy: /home/deploy/.ssh

ufw allow 22,80,443/tcp
ufw --force enable

# The files by which cloud-init tells that it has begun, and ended.
mkdir /run/cloud-init
echo '{}' >/run/cloud-init/status.json
systemd-run sh -c 'sleep 40; echo {} >/run/cloud-init/result.json'

# The locks that unattended-upgrades holds.
systemd-run python3 -c '
import fcntl, time
held = [open(path, "w") for path in ("/var/lib/dpkg/lock-frontend", "/var/lib/apt/lists/lock")]
for file in held:
    fcntl.lockf(file, fcntl.LOCK_EX)
time.sleep(120)'
