#!/bin/sh
# rocky.sh URL: adds from the lab's repository what a Rocky 9 has.
set -eu
echo 'Rocky Linux release 9.6' >/etc/redhat-release
curl --fail --silent "$1/python3.9.tar" | tar -x -C / --no-overwrite-dir
ldconfig
mkdir -p /etc/yum.repos.d /etc/dnf/vars
echo 9 >/etc/dnf/vars/releasever
printf '[base]\nname=Base\nbaseurl=%s/base\ngpgcheck=0\n' "$1" >/etc/yum.repos.d/base.repo
