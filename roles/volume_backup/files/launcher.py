# Written by monsterstack.swarm: edits are lost with its next run.
"""Starts swarm-backup. In the collection, its package is beside this file."""

import sys

if __name__ == "__main__":
    sys.path.insert(1, "/usr/local/lib/swarm-backup")
    from swarm_backup.cli import main

    sys.exit(main(*sys.argv[1:]))
