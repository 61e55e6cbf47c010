# Written by monsterstack.swarm: edits are lost with its next run.
"""The program swarm-backup. cli.py lists its commands."""
