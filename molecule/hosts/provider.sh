#!/bin/sh
# provider.sh PASSWORD: sets a server up as a provider does.
set -eu
useradd --create-home --groups sudo --shell /bin/bash deploy
echo "deploy:$1" | chpasswd
cp -R /home/ops/.ssh /home/deploy/
chown -R deploy: /home/deploy/.ssh

ufw allow 22,80,443/tcp
ufw --force enable

sysctl -w fs.inotify.max_user_instances=8192
