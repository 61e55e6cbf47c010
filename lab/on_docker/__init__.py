"""The lab's second driver: nodes as privileged systemd containers on the user's own Docker."""
