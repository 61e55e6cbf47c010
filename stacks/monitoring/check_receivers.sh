# shellcheck shell=sh
# Validates the Alertmanager configuration in the file $1. amtool quotes the values that it rejects,
# and those may be tokens or passwords, so quoted text is masked.
said=$(amtool check-config "$1" 2>&1) && exit 0
echo "Alertmanager rejects monitoring_receivers or monitoring_heartbeat of the inventory:"
# The backticks are amtool's quotes.
# shellcheck disable=SC2016
echo "$said" | sed -E 's/"[^"]+"/"..."/g; s/`[^`]+`/"..."/g; s#[a-z]+://[^ ]+#...#g'
exit 1
