---
# The command line: `playbooks` describes each playbook in one line, and `words` lists all
# extra variables (-e). The checks, playbooks/help.yml, docs/playbooks.md and the command monsterstack read it.
#
# kind       text, phrase (may have spaces and braces; read by the lookup typed_phrase), name, names (separated by
#            commas), path, file, bool, number or whole (a number without fraction)
# least      the smallest number, most the largest, and one_of the valid texts
# also       valid texts besides a number
# default    the default value, if it is always the same
# help       what the variable does
# help_in    replaces that text, by playbook
# playbooks  the playbooks that read the variable, from -e only; other playbooks reject it
# inventory  true instead of playbooks: a setting that an inventory may have too, so every playbook takes it
# affects    the playbooks whose help lists such a setting; the others accept it too
# scoped     true for a variable whose name other playbooks leave to the user
# several    true for a path or text that may be several, separated by commas
# asks       true if the command monsterstack asks for confirmation when the variable is set
#
# No templates here: this is read before anything is evaluated.
playbooks:
  site.yml: sets up the engines, the swarm and the registry, and releases the stacks
  rolling_update.yml: releases a new version; without a tag, builds changed sources (auto_tag) and pulls newer images (auto_pull)
  rollback.yml: rolls back to an earlier release
  releases.yml: lists the recorded releases
  scale.yml: sets the number of replicas per service (-e frontend=6)
  restart.yml: replaces the tasks of services with new ones of the same release
  stop.yml: stops a stack or some of its services, and keeps their scale
  start.yml: starts stopped services again
  maintenance_page.yml: turns a stack's maintenance page on or off
  adopt.yml: takes over a running stack without a restart
  rotate_secrets.yml: replaces passwords while the services run
  lint.yml: checks the stack file for problems on this cluster
  probe.yml: sends requests through every node and counts the failures
  volume_move.yml: moves a volume and its services to another node or to the shared storage
  volume_import.yml: copies a folder, a tar file or a Compose volume into a stack's volume
  volume_keep.yml: moves the data in a task's container into volumes, and releases them
  teardown.yml: removes the stack
  maintenance.yml: drains one node at a time to reboot, patch, upgrade or reconfigure it
  rebalance.yml: spreads tasks over new or recovered nodes
  node_remove.yml: removes a node
  node_replace.yml: rejoins a reinstalled machine in place of its old node
  locks.yml: shows the locks of the cluster and its stacks
  status.yml: shows nodes, services, tasks and releases
  stats.yml: shows CPU, memory and I/O of every task on all nodes, against its limits
  logs.yml: shows a stack's logs from all nodes, in time order
  exec.yml: runs a command in a running task of a service, on any node
  jobs.yml: lists the scheduled jobs, shows the logs of one, or runs it now
  doctor.yml: diagnoses the cluster and suggests a remedy for each problem
  audit.yml: checks the nodes against the CIS Docker Benchmark
  volume_backup.yml: runs the scheduled backup or a restore drill now, or lists the snapshots
  volume_restore.yml: restores a volume or a stack's volumes into the running cluster
  postgres.yml: lists, backs up, restores or drops the databases of the stack postgres
  move_database.yml: stops the writers, and moves a Compose file's PostgreSQL into the stack postgres
  registry_prune.yml: removes images that no recorded release names from the registry
  backup.yml: writes the cluster's state, volumes and credentials to encrypted files
  recover.yml: brings a project back on empty servers from git and the nightly backups
  restore.yml: restores a cluster from a backup onto empty machines
  recover_quorum.yml: rebuilds the cluster from one manager after the quorum was lost
  rotate_ca.yml: replaces the swarm's own CA
  export_credentials.yml: writes the cluster's credentials and the ignored env files to ansible-vault files in the inventory
  init.yml: creates a project around your Compose file, or with an example application
  add.yml: adds a Compose application to this project, or from its own repository to this cluster
  add_staging.yml: adds a staging instance of a stack, with its own host name and values
  add_backups.yml: sets up nightly backups, stores their login in the vault, and tests the first one
  help.yml: lists the playbooks and their extra variables

# Playbooks that are about no stack, or about all of the inventory's list. Where that list has several, any other
# playbook wants -e stack=NAME.
of_all_stacks:
  - add.yml
  - add_backups.yml
  - audit.yml
  - backup.yml
  - doctor.yml
  - export_credentials.yml
  - help.yml
  - init.yml
  - jobs.yml
  - locks.yml
  - maintenance.yml
  - node_remove.yml
  - node_replace.yml
  - postgres.yml
  - rebalance.yml
  - recover.yml
  - recover_quorum.yml
  - registry_prune.yml
  - rotate_ca.yml
  - site.yml
  - stats.yml
  - status.yml
  - volume_backup.yml

# How the command monsterstack offers a playbook. Without an entry, it has the file's name and options only.
#
# name       the subcommand, of one or two words
# help       replaces the playbook's description
# required   the variables that are positional arguments, followed by the `optional` ones
# defaults   values that differ from the playbook's defaults
# explains   replaces the help of variables
# suggests   values for shell completion, where the variable has no `one_of`
# asks       true if it asks for confirmation in a terminal, or `asks_if` a variable has this value
# asks_later true if the playbook asks once it knows that services stop
# stops      the downtime that it announces whenever it would ask
# reads      true if it only reads, or `reads_if` a variable has one of these values ("" is unset); it prints no recap
commands:
  site.yml: {name: apply}
  rolling_update.yml:
    name: deploy
    explains: {tag: "the version to release; by default the running one, or with auto_tag a hash of the sources"}
  rollback.yml:
    help: undoes the last release, or returns to a recorded one
    optional: [release]
    defaults: {release: previous}
  scale.yml: {help: sets the number of replicas per service}
  restart.yml: {optional: [service], asks_later: true}
  backup.yml: {asks_later: true}
  stop.yml: {optional: [stack], asks: true}
  start.yml: {optional: [stack]}
  maintenance_page.yml: {required: [state], suggests: {state: ["on", "off"]}, asks_if: {state: "on"}, stops: clients get only the page}
  adopt.yml: {optional: [stack]}
  rotate_secrets.yml: {name: rotate secrets, asks: true}
  volume_move.yml:
    name: volume move
    required: [volume, to]
    suggests: {to: [shared]}
    asks: true
    stops: the volume's services stop for the last part of the copy
  volume_import.yml:
    name: volume import
    required: [volume]
    explains:
      volume: the stack's volume, by its name in the stack file
      node: the node that has the source
      to: the node that gets a source from the controller, if several could
    asks: true
    stops: the volume's services stop while its data is replaced
  volume_keep.yml:
    name: volume keep
    asks_later: true
    explains: {service: the service; by default the only one with such data, tag: the version with the changed path}
  teardown.yml: {optional: [stack], asks: true}
  maintenance.yml:
    required: [do]
    optional: [node]
    explains: {do: "reboot, restart, patch, upgrade, engine, nothing, or a task file", node: the nodes; by default all}
    suggests: {do: [reboot, restart, patch, upgrade, engine, nothing]}
    asks: true
  node_remove.yml: {name: node remove, required: [node], asks: true}
  node_replace.yml: {name: node replace, required: [node], asks: true}
  releases.yml: {reads: true}
  lint.yml: {reads: true}
  probe.yml: {reads: true}
  status.yml: {reads: true}
  doctor.yml: {reads: true}
  audit.yml: {reads: true}
  locks.yml: {reads_if: {release_lock: [""]}}
  stats.yml: {optional: [service], reads: true}
  logs.yml: {optional: [service], reads: true}
  exec.yml:
    required: [service, cmd]
    explains: {service: the service, cmd: the program and its arguments; use sh -c for pipes and variables}
  jobs.yml:
    optional: [do, job]
    explains: {do: "list (the default), logs or run"}
    suggests: {do: [list, logs, run]}
    reads_if: {do: ["", list, logs]}
  volume_backup.yml:
    name: volume backup
    optional: [do]
    explains: {do: "backup (the default), list, drill or prune"}
    suggests: {do: [backup, list, drill, prune]}
    asks_if: {do: prune}
    reads_if: {do: [list]}
  volume_restore.yml:
    name: volume restore
    optional: [volume]
    asks: true
    stops: the services that use the data stop while it is replaced, and for a database the whole stack
  postgres.yml:
    optional: [do, on_database]
    explains: {do: "list (the default), backup, drill, restore, restore_all, load, drop, switchover or resync", node: the replica for resync}
    suggests: {do: [list, backup, drill, switchover]}
    asks_if: {do: resync}
    reads_if: {do: ["", list]}
  move_database.yml: {required: [from_service], asks: true}
  registry_prune.yml: {name: registry prune, asks: true}
  restore.yml: {required: [archive], asks: true}
  recover.yml:
    asks_later: true
    explains:
      data: deletes the stacks and volumes of a rehearsal on these servers first
      snapshot: a time; volumes get their last snapshots before it, and the bundled PostgreSQL its newest data
      stack: recovers only this stack, with the edge and PostgreSQL
      without: stacks that start without their backups
  recover_quorum.yml: {optional: [survivor], asks: true, stops: the survivor's engine restarts with all its tasks}
  rotate_ca.yml: {name: rotate ca, asks: true}
  init.yml:
    required: [dir]
    explains:
      stack: the name of the new stack; by default the directory's
      service: the service that gets the HTTPS requests; by default the one with an HTTP port
      host: "a server for the directory's Compose file, as [USER@]ADDRESS[:PORT]; repeat it for a cluster"
  add.yml:
    required: [dir]
    optional: [new_domain]
    explains:
      dir: the directory with the Compose file; outside this project, it becomes a project of its own
      stack: the name of the new stack; by default the directory's
      service: the service that gets the HTTPS requests; by default the one with an HTTP port
  add_backups.yml: {required: [repository]}
  add_staging.yml: {optional: [new_domain]}
  help.yml: {help: "lists the commands, or explains one", optional: [playbook]}

words:
  stack:
    kind: name
    default: monsterstack
    help: the stack to work on; the inventory's list `stacks` overrides the default
    inventory: true
    affects:
      [add.yml, add_staging.yml, adopt.yml, backup.yml, doctor.yml, exec.yml, export_credentials.yml, init.yml, jobs.yml, lint.yml, logs.yml,
       maintenance.yml, maintenance_page.yml, node_remove.yml, node_replace.yml, postgres.yml, probe.yml,
       rebalance.yml, releases.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml,
       scale.yml, site.yml, start.yml, stats.yml, stop.yml, teardown.yml, volume_move.yml, volume_restore.yml,
       volume_import.yml, move_database.yml, volume_keep.yml, recover.yml]
  stacks_dir:
    kind: path
    help: the folder that contains the stacks; by default the bundled ones
    inventory: true
    affects:
      [add_backups.yml, adopt.yml, backup.yml, doctor.yml, export_credentials.yml, lint.yml, maintenance.yml, maintenance_page.yml,
       node_remove.yml, node_replace.yml, postgres.yml, probe.yml, rebalance.yml, registry_prune.yml, restart.yml,
       restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml, rotate_secrets.yml, scale.yml, site.yml,
       start.yml, stop.yml, teardown.yml, volume_move.yml, volume_restore.yml, volume_import.yml, move_database.yml, volume_keep.yml, recover.yml]
  credentials_dir:
    kind: path
    help: the folder for passwords and keys; by default credentials/ beside the inventory
    inventory: true
    affects:
      [add_backups.yml, adopt.yml, backup.yml, doctor.yml, export_credentials.yml, lint.yml, maintenance.yml, maintenance_page.yml,
       node_remove.yml, node_replace.yml, postgres.yml, probe.yml, rebalance.yml, recover_quorum.yml,
       registry_prune.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml,
       rotate_secrets.yml, scale.yml, site.yml, start.yml, stop.yml, teardown.yml, volume_move.yml,
       volume_restore.yml, volume_import.yml, move_database.yml, volume_keep.yml, recover.yml]
  tag:
    kind: text
    help: the version to release; by default the running one
    playbooks: [adopt.yml, lint.yml, node_replace.yml, restore.yml, rolling_update.yml, scale.yml, site.yml, volume_keep.yml]
  build:
    kind: bool
    default: true
    help: builds images that the registry does not have
    playbooks: [node_replace.yml, restore.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml]
  pull:
    kind: bool
    help: resolves every tag to its current digest; on in rolling_update.yml without a tag, unless auto_pull is false
    playbooks: [node_replace.yml, restore.yml, rolling_update.yml, scale.yml, site.yml]
  images_from:
    kind: name
    help: releases exactly the images that this other stack runs, without a build
    playbooks: [rolling_update.yml]
  services:
    kind: names
    help: the services to work on; by default all
    playbooks:
      [lint.yml, maintenance.yml, node_replace.yml, rebalance.yml, restore.yml, rolling_update.yml, scale.yml,
       site.yml, start.yml, stop.yml]
  service:
    kind: name
    help: the service to work on; by default all, if the playbook allows that
    playbooks: [add.yml, exec.yml, init.yml, logs.yml, restart.yml, scale.yml, stats.yml, volume_keep.yml]
  replicas:
    kind: whole
    least: 1
    most: 9999
    help: the number of replicas of the service that is named with -e service=
    playbooks: [scale.yml]
  cmd:
    kind: phrase
    multiline: true
    help: the command to run, for the shell of the service's image
    playbooks: [exec.yml]
  state:
    kind: bool
    help: turns the maintenance page on or off
    playbooks: [maintenance_page.yml]
  message:
    kind: phrase
    help: the text of the maintenance page; by default a standard text
    playbooks: [maintenance_page.yml]
  allow:
    kind: text
    help: addresses or networks, separated by commas, whose clients still reach the stack
    playbooks: [maintenance_page.yml]
  since:
    kind: text
    help: how far back to read the logs, such as 90s, 10m or 2h; by default all
    playbooks: [logs.yml]
  grep:
    kind: phrase
    help: shows only lines that contain this text; case-sensitive
    playbooks: [logs.yml]
  lines:
    kind: whole
    least: 1
    most: 100000
    default: 200
    help: the number of most recent lines to show
    playbooks: [logs.yml]
  serial:
    kind: whole
    least: 1
    most: 1000
    help: the number of a service's tasks to update at once, in this run only
    playbooks:
      [node_replace.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml,
       site.yml]
  canary:
    kind: bool
    default: false
    help: updates one task first, and continues only if it responds correctly
    playbooks: [rollback.yml, rolling_update.yml]
  canary_seconds:
    kind: number
    least: 5
    most: 3600
    default: 30
    help: seconds for which the canary is watched
    playbooks: [rollback.yml, rolling_update.yml]
  force:
    kind: bool
    default: false
    help: goes on despite failed checks; each playbook's help names them
    help_in:
      adopt.yml: adopts the stack although its services differ from the file, and despite failed checks of hosts
      backup.yml: backs up without the volumes that no node has, or with a short loss of the quorum, and despite
        failed checks of hosts
      lint.yml: exits with 0 although the lint finds errors
      locks.yml: releases the lock although its holder is active, which stops that run
      maintenance.yml: drains a node although its tasks fit nowhere else or PostgreSQL cannot spare it, and despite
        failed checks of hosts
      maintenance_page.yml: switches the page despite failed checks of hosts
      node_remove.yml: removes the node although its tasks fit nowhere else or PostgreSQL cannot spare it, and despite
        failed checks of hosts
      node_replace.yml: rejoins the machine despite errors of the host, network and lint checks
      postgres.yml: drops a database that a deployed stack uses, and runs despite failed checks of hosts
      rebalance.yml: moves tasks despite failed checks of hosts
      registry_prune.yml: prunes despite failed checks of hosts; images of recorded releases still stay
      restart.yml: restarts despite failed checks of hosts
      restore.yml: restores despite errors of the host and lint checks; it still overwrites no data
      rollback.yml: rolls back despite errors of the host and lint checks, or from an older pipeline
      rolling_update.yml: releases despite errors of the host and lint checks, including those that protect data and
        variables, or from an older pipeline
      rotate_ca.yml: replaces the CA despite failed checks of hosts
      rotate_secrets.yml: rotates although images would change too, and despite errors of the host and lint checks
      scale.yml: scales although images would change too, and despite errors of the host and lint checks
      site.yml: applies despite errors of the host, network and lint checks, including those that protect data; also
        drains nodes without spare capacity, and repoints shared storage in use
      start.yml: starts the stack despite failed checks of hosts
      stop.yml: stops the stack despite failed checks of hosts
      teardown.yml: removes the stack despite failed checks of hosts; removes postgres although deployed stacks use
        its databases
      volume_import.yml: imports despite failed checks of hosts; it still overwrites no data
      volume_move.yml: moves the volume despite failed checks of hosts
      volume_restore.yml: restores despite failed checks of hosts
    playbooks:
      [adopt.yml, backup.yml, lint.yml, locks.yml, maintenance.yml, maintenance_page.yml, node_remove.yml,
       node_replace.yml, rebalance.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml,
       rotate_secrets.yml, scale.yml, site.yml, start.yml, stop.yml, teardown.yml, volume_move.yml,
       registry_prune.yml, volume_restore.yml, postgres.yml, volume_import.yml]
  skip_checks:
    kind: names
    help: checks of preflight, the lint and the doctor whose errors become warnings; the inventory may give a list
    inventory: true
    affects:
      [add_backups.yml, adopt.yml, backup.yml, doctor.yml, lint.yml, maintenance.yml, maintenance_page.yml, node_remove.yml,
       node_replace.yml, postgres.yml, rebalance.yml, recover_quorum.yml, registry_prune.yml, restart.yml,
       restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml, rotate_secrets.yml, scale.yml, site.yml,
       start.yml, stop.yml, teardown.yml, volume_move.yml, volume_restore.yml, volume_import.yml, move_database.yml,
       volume_keep.yml]
  recreate:
    kind: names
    asks: true
    help: services that may be removed and created again where Swarm cannot update them in place
    playbooks: [lint.yml, rollback.yml, rolling_update.yml, site.yml]
  old_database:
    kind: names
    asks: true
    help: services that may return to their outdated volumes after move_database.yml; they lack all writes since then
    playbooks: [lint.yml, rollback.yml, rolling_update.yml, site.yml]
  new_credentials:
    kind: bool
    asks: true
    default: false
    help: generates new passwords if the controller lacks the cluster's
    playbooks:
      [adopt.yml, backup.yml, lint.yml, node_replace.yml, restore.yml, rollback.yml, rolling_update.yml,
       rotate_secrets.yml, scale.yml, site.yml]
  release:
    kind: whole
    least: 1
    also: [previous]
    help: "the number of a recorded release, or previous: what ran before the last release"
    playbooks: [rollback.yml]
  take_over:
    kind: bool
    asks: true
    default: false
    help: makes this project the owner of another project's stack; with site.yml also of the cluster's settings
    playbooks: [adopt.yml, rolling_update.yml, site.yml, teardown.yml]
  probe:
    kind: bool
    help: sends requests during the run and counts the failures; on by default when tasks move and the stack has a probe
    playbooks:
      [maintenance.yml, node_remove.yml, node_replace.yml, rebalance.yml, restart.yml, restore.yml,
       rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml]
  probe_rate:
    kind: number
    least: 0.1
    most: 200
    default: 20
    help: the probe's requests per second
    inventory: true
    affects: &probing
      [maintenance.yml, node_remove.yml, node_replace.yml, probe.yml, rebalance.yml, restart.yml, restore.yml,
       rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml]
  probe_dir:
    kind: path
    help: the folder for the probe's samples; by default artifacts/probe/STACK
    inventory: true
    affects: *probing
  probe_from:
    kind: text
    one_of: [controller, manager]
    default: controller
    help: where probes and smoke tests send their requests from
    inventory: true
    affects:
      [doctor.yml, maintenance.yml, node_remove.yml, node_replace.yml, probe.yml, rebalance.yml, restart.yml,
       restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml, start.yml]
  fail_on_loss:
    kind: bool
    default: false
    help: ends with an error if the probe lost a request
    playbooks:
      [maintenance.yml, node_remove.yml, node_replace.yml, probe.yml, rebalance.yml, restart.yml,
       restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml]
  duration:
    kind: number
    least: 1
    most: 86400
    default: 60
    help: how long the probe runs, in seconds
    playbooks: [probe.yml]
  stack_timeout:
    kind: whole
    least: 1
    most: 86400
    help: seconds until an unready service gets the verdict pending; by default computed from its update settings
    inventory: true
    affects:
      [node_replace.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml,
       site.yml, start.yml, stop.yml, volume_move.yml, volume_restore.yml, volume_import.yml]
  stack_patience:
    kind: whole
    least: 0
    most: 86400
    default: 90
    help: seconds for which new tasks may keep exiting before their service counts as failed
    inventory: true
    affects:
      [node_replace.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml,
       start.yml, volume_move.yml, volume_restore.yml, volume_import.yml]
  confirm:
    kind: name
    help: the name of the stack that is removed
    playbooks: [teardown.yml]
  volumes:
    kind: bool
    asks: true
    default: false
    help: removes the stack's volumes too
    playbooks: [teardown.yml]
  volume:
    kind: text
    help: the volume, by its name in the stack file; for volume_restore.yml also the path of a host folder
    playbooks: [volume_move.yml, volume_restore.yml, volume_import.yml]
  path:
    kind: phrase
    help: a file or folder in the container to keep, besides the data that the check finds
    playbooks: [volume_keep.yml]
    scoped: true
  task:
    kind: text
    help: the ID of the running or ended task whose data to keep, if several have data
    playbooks: [volume_keep.yml]
    scoped: true
  to_folder:
    kind: text
    help: the folder in which the application now expects the files that lay among its sources
    playbooks: [volume_keep.yml]
    scoped: true
  from_path:
    kind: path
    scoped: true
    help: the folder or tar file to import; it is on the controller unless a node is named
    playbooks: [volume_import.yml]
  from_volume:
    kind: text
    scoped: true
    help: the volume to import, by its name in Docker on a node
    playbooks: [volume_import.yml]
  to:
    kind: name
    help: where the volume goes, a node or `shared`
    playbooks: [volume_move.yml, volume_import.yml]
  swarm:
    kind: bool
    asks: true
    default: false
    help: also makes every node leave the swarm
    playbooks: [teardown.yml]
  node:
    kind: names
    help: the nodes to work on, by their names in the inventory
    playbooks: [maintenance.yml, node_remove.yml, node_replace.yml, postgres.yml, volume_import.yml]
  do:
    kind: text
    help: the operation on each node, one of reboot, restart, patch, upgrade, engine, nothing, or a task file;
      for volume_backup.yml backup, list, drill or prune; for jobs.yml list, logs or run;
      for postgres.yml list, backup, drill, restore, restore_all, load, drop, switchover or resync
    playbooks: [jobs.yml, maintenance.yml, postgres.yml, volume_backup.yml]
  from_service:
    kind: name
    scoped: true
    help: the PostgreSQL service whose data moves, such as db
    playbooks: [move_database.yml]
  on_database:
    kind: text
    asks: true
    help: the database to replace or drop, by its full name
    playbooks: [postgres.yml]
  from_database:
    kind: text
    help: the database whose backup a restore copies into on_database; it stays as it is
    playbooks: [postgres.yml]
  dump:
    kind: file
    help: the file of pg_dump to load
    playbooks: [postgres.yml]
  to_time:
    kind: text
    asks: true
    help: the time to restore to, such as 2026-05-04T13:30:00Z or now
    playbooks: [postgres.yml]
  before_release:
    asks: true
    kind: whole
    least: 1
    help: the number of the release whose jobs the restore undoes
    playbooks: [postgres.yml]
  job:
    kind: text
    help: the scheduled service, with or without its stack's name
    playbooks: [jobs.yml]
  dead:
    kind: bool
    asks: true
    default: false
    help: marks the named machines as permanently lost
    playbooks: [node_remove.yml]
  data:
    kind: text
    asks: true
    one_of: [lost]
    help: accepts the loss of data that only a removed or reinstalled machine had
    playbooks: [node_remove.yml, node_replace.yml, site.yml, recover.yml]
  rehearsal:
    kind: bool
    default: false
    scoped: true
    help: recovers a copy that only reads the backups, runs no scheduled jobs and orders no certificates
    playbooks: [recover.yml]
  existing:
    kind: text
    one_of: [keep, replace]
    scoped: true
    help: whether data that the servers already have stays, or is set aside for the backup
    playbooks: [recover.yml]
  aside:
    kind: bool
    default: false
    help: moves existing data to a separate volume before it is replaced
    playbooks: [restore.yml, volume_import.yml]
  without:
    kind: names
    help: stacks that are in no archive and may start with empty volumes
    playbooks: [restore.yml, recover.yml]
  rebalance:
    kind: bool
    default: true
    help: rebalances the tasks after the last node
    playbooks: [maintenance.yml]
  survivor:
    kind: name
    help: the manager from whose state the cluster is rebuilt
    playbooks: [recover_quorum.yml]
  archive:
    kind: path
    several: true
    help: the archives to restore, separated by commas
    playbooks: [restore.yml, volume_restore.yml]
  snapshot:
    kind: text
    default: latest
    help: the ID of the snapshot to restore, or a time in UTC for the last ones before it
    playbooks: [volume_restore.yml, recover.yml]
  from_cluster:
    kind: text
    help: the cluster whose snapshots are restored, as the list of snapshots names it
    playbooks: [volume_restore.yml, recover.yml]
  again:
    kind: bool
    default: false
    help: fills a volume even if its last restore or import had the same source
    playbooks: [volume_restore.yml, volume_import.yml]
  only:
    kind: text
    one_of: [volumes]
    help: leaves the swarm's state and the registry out, so that no engine stops
    playbooks: [backup.yml]
  prune:
    kind: bool
    default: true
    help: first removes images that no recorded release names from the registry
    playbooks: [backup.yml]
  backup_dir:
    kind: path
    help: the folder for backups; by default backups/ beside the inventory
    inventory: true
    affects: &archiving [backup.yml, restore.yml, volume_restore.yml]
  backup_identity_file:
    kind: path
    help: the key file that decrypts backups; by default the one in the credentials folder
    inventory: true
    affects: *archiving
  backup_key_file:
    kind: path
    help: the key file that decrypts archives of earlier versions
    inventory: true
    affects: [restore.yml, volume_restore.yml]
  backup_keep:
    kind: whole
    least: 0
    most: 10000
    default: 7
    help: the number of backups to keep; 0 keeps all
    inventory: true
    affects: [backup.yml]
  page:
    kind: file
    default: artifacts/status.html
    help: where to write the HTML status page
    playbooks: [status.yml]
  newer:
    kind: bool
    default: false
    help: checks the registries for newer images of the deployed tags
    playbooks: [status.yml]
  report:
    kind: file
    help: where to write the JSON report; by default artifacts/doctor.json, lint.json or stats.json
    playbooks: [doctor.yml, lint.yml, stats.yml]
  render:
    kind: file
    help: where to write the rendered stack file, with the values from vaults and env files masked
    playbooks: [lint.yml]
  render_secrets:
    kind: bool
    default: false
    help: masks nothing in the rendered stack file
    playbooks: [lint.yml]
  offline:
    kind: bool
    help: contacts no host and checks against the inventory only; on by default if the controller has no cluster credentials
    playbooks: [lint.yml]
  table:
    kind: file
    default: artifacts/cis.md
    help: where to write the audit's Markdown table
    playbooks: [audit.yml]
  lock_wait:
    kind: whole
    least: 0
    most: 86400
    default: 0
    help: seconds to wait for the lock of the cluster or the stack
    playbooks:
      [add_backups.yml, adopt.yml, backup.yml, maintenance.yml, maintenance_page.yml, node_remove.yml, node_replace.yml,
       rebalance.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml,
       rotate_secrets.yml, scale.yml, site.yml, start.yml, stop.yml, teardown.yml, volume_move.yml,
       registry_prune.yml, volume_restore.yml, volume_import.yml, recover.yml]
  release_lock:
    kind: name
    asks: true
    help: the lock to release
    playbooks: [locks.yml]
  pipeline_number:
    kind: whole
    least: 1
    help: the number of the CI pipeline; it is rejected if one with a higher number has released the stack
    playbooks: [rollback.yml, rolling_update.yml]
  export_file:
    kind: file
    help: the vault file to write; by default group_vars/all/00-credentials.yml in the inventory
    playbooks: [export_credentials.yml]
  replace_env:
    kind: bool
    asks: true
    default: false
    help: replaces the vault's copies of the env files with those on the disk
    playbooks: [export_credentials.yml]
  dir:
    kind: path
    help: the directory of the new project
    help_in: {add.yml: the directory with the Compose file}
    playbooks: [add.yml, init.yml]
  new_domain:
    kind: text
    help: the new stack's name in DNS
    playbooks: [add.yml, add_staging.yml]
  repository:
    kind: text
    scoped: true
    help: s3:https://HOST/BUCKET, sftp:USER@HOST:/PATH, or a path on the nodes; the login for S3 comes from
      AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or from a prompt
    playbooks: [add_backups.yml]
  sftp_key:
    kind: path
    scoped: true
    help: the private key for an SFTP repository, without a passphrase; every node gets it
    playbooks: [add_backups.yml]
  new_stack:
    kind: name
    help: the name of the staging instance; by default the stack's with -staging
    playbooks: [add_staging.yml]
  host:
    kind: text
    several: true
    scoped: true
    help: the servers for the directory's Compose file, each as USER@ADDRESS or USER@ADDRESS:PORT
    playbooks: [init.yml]
  domain:
    kind: text
    scoped: true
    help: the application's name in DNS; by default the first server's address
    playbooks: [init.yml]
  email:
    kind: text
    scoped: true
    help: your address for Let's Encrypt; without it a private CA signs the certificate
    playbooks: [init.yml]
  http_port:  # Ansible reserves the name port
    kind: whole
    least: 1
    most: 65535
    scoped: true
    help: the HTTP port in the web service's container
    playbooks: [add.yml, init.yml]
  compose_file:
    kind: path
    several: true
    scoped: true
    help: the Compose files; by default those for production, or else those that Docker Compose reads
    playbooks: [add.yml, init.yml]
  pipeline:
    kind: bool
    default: false
    scoped: true
    help: adds the CI/CD pipeline to a project around a Compose file
    playbooks: [init.yml]
  collection_url:
    kind: text
    help: the git URL that the project installs this collection from; without it the project gets an archive
    playbooks: [init.yml]
  playbook:
    kind: name
    help: the playbook to explain; by default all
    playbooks: [help.yml]
