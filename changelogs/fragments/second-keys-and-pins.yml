---
bugfixes:
  - backup.yml - an entry of ``backup_recipients`` with several keys was encrypted to its first SSH key alone. Now every line counts.
    Make a new backup if you have such an entry.
  - pins - a pin that several nodes carry is refused. Before, the next restart could move the service to an empty volume.
  - node_turn - the node is put back also where the work includes a file that is missing. Misspelt inputs and work are refused before the drain.
  - stack - a hook that includes a missing file is followed by what became of the release.
  - guard - misspelt keys of ``guard_work`` and ``guard_prepare`` are refused.
  - registry - the first line of ``/etc/hosts`` with the registry's name is corrected, not the last, and a line with other names is never overwritten.
  - command line - ``-e dry_run=true`` and words like it are refused, because the run was no dry one.
  - command line - ``5.0`` is refused where a whole number is wanted.
