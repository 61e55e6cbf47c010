#!/bin/sh
# usage: without-swarm.sh COMMAND…
#
# Restarts the engine without its swarm node, and runs the command. The swarm's data stays.
# If anything fails, the engine restarts as the member that it was.
set -eu
trap '' HUP INT PIPE
state=$(docker info --format '{{.DockerRootDir}}')/swarm/docker-state.json
systemctl stop docker.socket docker.service
trap '[ -e "$state" ] || mv "$state.aside" "$state"; systemctl reset-failed docker.service; systemctl restart docker.service' EXIT
mv "$state" "$state.aside"
systemctl start docker.service
mv "$state.aside" "$state" # the engine reads it only when it starts
"$@"
# systemd allows three starts a minute, and the recovery needs another one.
systemctl reset-failed docker.service
trap - EXIT
