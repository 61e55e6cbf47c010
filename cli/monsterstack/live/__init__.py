"""The commands that reach the nodes over SSH, without a playbook."""
