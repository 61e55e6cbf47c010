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
  site.yml: sets up the servers, and releases all stacks
  rolling_update.yml: builds and releases a new version of a stack
  link.yml: prints the link that lets a browser into a private site
  open.yml: checks a private site, and opens it to everybody
  rehearse.yml: tries a release in staging, on production's data
  upgrade_database.yml: copies a PostgreSQL service into a new major version
  rollback.yml: rolls back to an earlier release
  releases.yml: lists the recorded releases
  scale.yml: sets the number of replicas per service (-e frontend=6)
  restart.yml: restarts services without a new release
  stop.yml: stops a stack or some of its services
  start.yml: starts stopped services again
  maintenance_page.yml: turns a stack's maintenance page on or off
  adopt.yml: takes over a running stack without a restart
  rotate_secrets.yml: replaces renewable passwords while the services run
  rotate_password.yml: gives a stack's database a new password
  lint.yml: checks a stack's files for problems on this cluster
  probe.yml: sends requests through every node, and counts failures
  volume_move.yml: moves a volume to another node or to shared storage
  volume_import.yml: fills a volume from a folder, tar file or other volume
  volume_keep.yml: moves data from a container into new volumes
  teardown.yml: removes a stack
  maintenance.yml: drains one node at a time to reboot, patch or upgrade it
  rebalance.yml: spreads a stack's tasks over new or recovered nodes
  node_remove.yml: removes a node
  node_replace.yml: rejoins a reinstalled machine, and restores its data
  locks.yml: lists the locks, or releases one
  status.yml: shows nodes, services, routes, backups and releases
  stats.yml: reports each task's CPU, memory and I/O, in all stacks
  logs.yml: shows a stack's logs from all nodes, in time order
  exec.yml: runs a command in a running task of a service
  jobs.yml: lists the scheduled jobs, shows their logs, or runs one
  doctor.yml: diagnoses the cluster, and suggests remedies
  audit.yml: checks the nodes against the CIS Docker Benchmark
  volume_backup.yml: runs the scheduled backup now, or lists or tests it
  volume_restore.yml: restores lost or damaged data in a running cluster
  volume_restore_file.yml: restores one file while the services run
  volume_load.yml: replaces a staging instance's data with production's
  postgres.yml: manages the bundled PostgreSQL's databases and backups
  move_database.yml: moves a PostgreSQL service into the bundled PostgreSQL
  registry_prune.yml: removes unused images from the cluster's registry
  backup.yml: saves a one-off cluster archive on the controller
  recover.yml: rebuilds lost servers from git and the scheduled backups
  restore.yml: rebuilds lost servers from a cluster archive
  recover_quorum.yml: rebuilds the quorum from one surviving manager
  rotate_ca.yml: replaces the swarm's own CA
  export_credentials.yml: encrypts the credentials and env files for git
  init.yml: creates a project for your Compose file, or an example
  add.yml: adds another Compose application to the cluster
  add_staging.yml: adds a staging instance of a stack
  add_backups.yml: sets up hourly backups of the volumes; start here
  help.yml: lists the playbooks and their extra variables

# Every command by task, in the order of `monsterstack --help` and help.yml.
#
# examples   command lines without the program's name; a test parses each
# details    a paragraph for the command's own help, such as which similar command to take instead
command_groups:
  Set up:
    init:
      examples: [init . --host root@203.0.113.7 --domain shop.example.com --email ops@example.com, init shop]
      details: It contacts no server and overwrites no file. Without --host, it writes an example project.
    apply:
      examples: [apply --dry-run, apply]
      details: It installs Docker, forms the swarm, starts the registry, and applies the rest of the inventory.
        Running stacks keep their tags, so release changed sources with 'deploy'.
    link:
      examples: [link]
      details: Whoever has the link can visit the site. Webhooks and other clients without cookies need their address
        under `private_allow` in definition.yml.
    open:
      examples: [open --dry-run, open]
      details: It lists all that is still wrong, and opens only a sound site. Afterwards, commit the changed file.
    add: {examples: [add ../blog blog.example.com]}
    add-staging: {examples: [add-staging staging.example.com]}
    adopt: {examples: [adopt shop]}
    export-credentials:
      examples: [export-credentials]
      details: It writes ansible-vault files into the inventory. Commit them, and a colleague or a CI runner needs only
        the vault password and an SSH key.
    teardown:
      examples: [teardown shop]
      details: The stack's volumes stay, unless you pass --volumes.
    completion: {examples: [completion bash]}
    help: {examples: [help deploy, help volume restore, help checks, help volume-hides]}
  Release:
    deploy:
      examples: [deploy --dry-run, deploy, deploy --no-watch, deploy --tag 2.0, deploy --pull --services db]
      details: Edited sources are built. Images such as postgres:17 change only with --pull. A failed release is
        rolled back. See also 'deploy --rehearse' and 'deploy --upgrade-database'.
    deploy --rehearse:
      examples: [deploy --rehearse --stack shop-staging]
      details: It loads production's data into staging, releases your files there, and times the migration. It then
        requests the routes with the images that production runs. Production is only read.
    deploy --upgrade-database:
      examples: [deploy --upgrade-database db, deploy --upgrade-database member --stack postgres]
      details: Write the new version into the Compose file first. The stack stops while its data is copied and compared.
        The old data stays in a volume of its own.
    rollback:
      examples: [rollback, rollback 12]
      details: It changes neither your files nor your data. 'releases' lists the numbers.
    releases: {examples: [releases]}
    lint: {examples: [lint, lint --offline --render artifacts/rendered.yml]}
    env list: {examples: [env list]}
    env set: {examples: [env set WORKERS=4, env set STRIPE_KEY --deploy]}
    env unset: {examples: [env unset DEBUG]}
    env edit: {examples: [env edit --file .env.production]}
    env import: {examples: [env import, env import STRIPE_KEY]}
    env ignore: {examples: [env ignore]}
    env merge: {examples: [env merge, env merge --theirs STRIPE_KEY]}
    rotate secrets:
      examples: [rotate secrets]
      details: It replaces the secrets that definition.yml lists under `renewable`. A project from 'init' has none at first.
    rotate password:
      examples: [rotate password, rotate password db]
      details: It works for a stack's own PostgreSQL, MariaDB and MySQL. It stores a random password in the vault, changes it in
        the server, and releases the values. To choose the password, use 'env set' and 'deploy --change-password'.
    scale: {examples: [scale web=3 worker=2]}
    restart: {examples: [restart web]}
    stop:
      examples: [stop, "stop shop --services web,worker"]
      details: Volumes and secrets stay, but the logs are lost. 'start' brings the same number of replicas back.
    start: {examples: [start]}
    maintenance-page: {examples: ["maintenance-page on --message 'Back at 15:00'", maintenance-page off]}
    locks: {examples: [locks, locks --release-lock shop_lock]}
  Inspect:
    status: {examples: [status]}
    doctor: {examples: [doctor]}
    ps: {examples: [ps, ps web --all]}
    logs: {examples: [logs web --since 10m, logs -f --grep error]}
    top: {examples: [top --watch]}
    stats:
      examples: [stats, stats web --stack shop]
      details: It compares the figures with the tasks' limits, and writes a JSON report. For a live view, use 'top'.
    shell: {examples: [shell web]}
    exec:
      examples: [exec web -- ls -l /app]
      details: The task may be on any node. For a task of its own, as for a long job, use 'run'.
    run: {examples: [run web -- ./manage.py clearsessions, run --release 13 migrate -- alembic downgrade 0002]}
    forward: {examples: ["forward db 15432:5432"]}
    jobs: {examples: [jobs, jobs logs invoices, jobs run invoices]}
    probe:
      examples: [probe --duration 60]
      details: The stack needs `probe` in its definition.yml.
    audit: {examples: [audit]}
  Data:
    add-backups:
      examples: ["add-backups s3:https://s3.example.com/swarm-backups"]
      details: Most projects need only this command, once. It stores the repository's login in the vault, makes the
        first backup, and tests it. Afterwards, 'volume backup' makes an extra one. 'backup' is separate, and writes a
        cluster archive.
    volume backup:
      examples: [volume backup, volume backup list, volume backup drill]
      details: Set the scheduled backups up with 'add-backups' first. Use this command before a risky change. To save the
        swarm's own state and the registry too, use 'backup'.
    volume files: {examples: [volume files, volume files /app/media --snapshot 2026-11-24]}
    volume download: {examples: [volume download /app/media/logo.png, "volume download db --snapshot 2026-11-24T09:00"]}
    volume load:
      examples: [volume load --stack shop-staging, volume load --stack shop-staging --snapshot now]
      details: Staging keeps its own passwords. The copy is not anonymised.
    backup:
      examples: [backup, backup --only volumes]
      details: The encrypted archive has the swarm's state, the registry, the credentials and the volumes that
        definition.yml chooses. For regular backups of your data, use 'add-backups', and 'volume backup' to make
        one now. For an archive, databases are dumped, and one manager's engine stops.
    volume import: {examples: [volume import db --from-volume oldshop_db, volume import dir-data --from-path ./data]}
    volume keep:
      examples: [volume keep --dry-run, volume keep]
      details: Use it when a task has written data outside its volumes, which the next release would delete. It adds the
        volumes to compose.server.yml, and releases the stack.
    volume move: {examples: [volume move uploads w2]}
    postgres:
      examples: [postgres list, postgres restore shop_main --before-release 12]
      details: It works on the stack `postgres`. For a database service in your own Compose file, use 'add-backups' and
        'volume restore'.
    move-database: {examples: [move-database db --dry-run, move-database db]}
    registry prune: {examples: [registry prune]}
  Nodes:
    maintenance: {examples: [maintenance patch, maintenance reboot w1 w2]}
    rebalance: {examples: [rebalance]}
    node remove:
      examples: [node remove w2, node remove w2 --dead]
      details: To add a node, write it into the inventory, and run 'apply'.
    node replace: {examples: [node replace w2]}
    rotate ca: {examples: [rotate ca]}
  Recovery:
    volume restore:
      examples: [volume restore uploads, volume restore --stack shop --snapshot 2026-11-24]
      details: Use it while the cluster works. It restores one volume, or all data of a stack, from the scheduled backups
        or from an archive, and sets the present data aside. If the servers are lost, use 'recover' for the scheduled
        backups, or 'restore' for an archive.
    volume restore-file:
      examples: [volume restore-file /app/media/logo.png]
      details: It takes the last snapshot that has the file. A present file is kept in a volume of its own.
    recover:
      examples: [recover, recover --rehearsal]
      details: Use it on empty servers if you have set up 'add-backups'. For an archive that 'backup' wrote, use
        'restore'. If the cluster still works, use 'volume restore'.
    restore:
      examples: [restore backups/shop-20261124T120000Z.cluster]
      details: Use it on empty servers, with the host names of the lost ones, if you have an archive that 'backup' wrote.
        For the scheduled backups, use 'recover'. If the cluster still works, use 'volume restore'.
    recover-quorum: {examples: [recover-quorum m2]}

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
# imports    the playbook that does the work, if this one is only another name for it
# local      true if it contacts no host, so that its help leaves out the options for SSH
# reads      true if it only reads, or `reads_if` a variable has one of these values ("" is unset); it prints no recap
commands:
  site.yml: {name: apply, explains: {stack: releases only this stack; by default all}}
  rolling_update.yml:
    name: deploy
    imports: deploy.yml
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
  rotate_password.yml: {name: rotate password, optional: [service], asks: true, stops: the database and its clients restart}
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
    asks: true
    stops: the volume's services stop while its data is replaced
  volume_keep.yml:
    name: volume keep
    asks_later: true
    explains: {tag: the version with the changed path}
  teardown.yml: {optional: [stack], asks: true}
  maintenance.yml:
    required: [do]
    optional: [node]
    explains:
      do: reboot, restart, patch, upgrade, engine, nothing, or a task file
      node: the nodes; by default all
      stack: the stack to probe and to rebalance; by default the first
    suggests: {do: [reboot, restart, patch, upgrade, engine, nothing]}
    asks: true
  node_remove.yml: {name: node remove, required: [node], asks: true, explains: {stack: the stack to probe; by default the first}}
  rebalance.yml: {explains: {stack: the stack to spread; by default the first}}
  node_replace.yml: {name: node replace, required: [node], asks: true, explains: {stack: releases only this stack; by default all}}
  releases.yml: {reads: true}
  link.yml: {reads: true}
  open.yml: {asks_later: true}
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
  volume_restore_file.yml: {name: volume restore-file, required: [path]}
  volume_load.yml:
    name: volume load
    optional: [volume]
    asks: true
    explains: {stack: the instance that gets the data}
  rehearse.yml: {name: deploy --rehearse, asks: true, explains: {stack: the instance that gets production's data and the release}}
  upgrade_database.yml:
    name: deploy --upgrade-database
    required: [service]
    asks: true
    stops: the whole stack stops while the database is copied
  postgres.yml:
    optional: [do, on_database]
    explains: {do: "list (the default), backup, drill, restore, restore_all, load, drop, switchover or resync"}
    suggests: {do: [list, backup, drill, switchover]}
    asks_if: {do: resync}
    reads_if: {do: ["", list]}
  move_database.yml: {required: [from_service], asks: true, stops: the database's clients stop while its data is copied}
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
      host: "a server for the directory's Compose file, as [USER@]ADDRESS[:PORT]; repeat it for a cluster"
  add.yml:
    local: true
    required: [dir]
    optional: [new_domain]
    explains:
      dir: the directory with the Compose file; outside this project, it becomes a project of its own
      stack: the name of the new stack; by default the directory's
  add_backups.yml: {required: [repository]}
  add_staging.yml: {optional: [new_domain], local: true, explains: {stack: "the stack to copy, if the inventory has several"}}
  export_credentials.yml: {local: true}
  help.yml: {help: "lists the commands, or explains one", optional: [playbook]}

words:
  stack:
    kind: name
    default: monsterstack
    help: the stack to work on; the inventory's list `stacks` overrides the default
    inventory: true
    affects:
      [add.yml, add_staging.yml, adopt.yml, backup.yml, doctor.yml, exec.yml, export_credentials.yml, init.yml, jobs.yml, lint.yml, logs.yml,
       maintenance.yml, maintenance_page.yml, node_remove.yml, node_replace.yml, probe.yml,
       rebalance.yml, releases.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_secrets.yml,
       scale.yml, site.yml, start.yml, stats.yml, stop.yml, teardown.yml, volume_move.yml, volume_restore.yml,
       volume_import.yml, move_database.yml, volume_keep.yml, recover.yml,
       rehearse.yml, upgrade_database.yml, volume_load.yml, volume_restore_file.yml,
       link.yml, open.yml, rotate_password.yml]
  stacks_dir:
    kind: path
    help: the folder with your stacks
    inventory: true
    affects:
      [add_backups.yml, adopt.yml, backup.yml, doctor.yml, export_credentials.yml, lint.yml, maintenance.yml, maintenance_page.yml,
       node_remove.yml, node_replace.yml, postgres.yml, probe.yml, rebalance.yml, registry_prune.yml, restart.yml,
       restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml, rotate_secrets.yml, scale.yml, site.yml,
       start.yml, stop.yml, teardown.yml, volume_move.yml, volume_restore.yml, volume_import.yml, move_database.yml, volume_keep.yml, recover.yml,
       rehearse.yml, upgrade_database.yml, volume_load.yml, volume_restore_file.yml,
       link.yml, open.yml, rotate_password.yml]
  credentials_dir:
    kind: path
    help: the folder for passwords and keys; by default credentials/ beside the inventory
    inventory: true
    affects:
      [add_backups.yml, adopt.yml, backup.yml, doctor.yml, export_credentials.yml, lint.yml, maintenance.yml, maintenance_page.yml,
       node_remove.yml, node_replace.yml, postgres.yml, probe.yml, rebalance.yml, recover_quorum.yml,
       registry_prune.yml, restart.yml, restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml,
       rotate_secrets.yml, scale.yml, site.yml, start.yml, stop.yml, teardown.yml, volume_move.yml,
       volume_restore.yml, volume_import.yml, move_database.yml, volume_keep.yml, recover.yml,
       rehearse.yml, upgrade_database.yml, volume_load.yml, volume_restore_file.yml,
       link.yml, open.yml, rotate_password.yml]
  tag:
    kind: text
    help: the version to release; by default the running one
    help_in:
      adopt.yml: the version that runs now
      lint.yml: the version to check; by default the running one
      rolling_update.yml: the version to release; by default a hash of edited sources, or else the running one
    playbooks: [adopt.yml, lint.yml, node_replace.yml, restore.yml, rolling_update.yml, scale.yml, site.yml, volume_keep.yml]
  build:
    kind: bool
    default: true
    help: builds images that the registry does not have
    playbooks: [node_replace.yml, restore.yml, rolling_update.yml, rotate_secrets.yml, scale.yml, site.yml]
  pull:
    kind: bool
    help: takes the newest image behind each tag, such as postgres:17
    help_in:
      rolling_update.yml: takes the newest image behind each tag, such as postgres:17; on by default only without a tag
        and with auto_pull
    playbooks: [node_replace.yml, restore.yml, rolling_update.yml, scale.yml, site.yml]
  values_only:
    kind: bool
    default: false
    help: gives the running release today's variables and secrets, and changes nothing else
    playbooks: [rolling_update.yml]
  backup:
    kind: bool
    scoped: true
    help: backs up the stack's volumes before the release's jobs; by default as `backup_before_jobs` says
    playbooks: [rolling_update.yml]
  change_password:
    kind: bool
    default: false
    help: gives the server of a stack's own database the password that its variable has now
    playbooks: [rolling_update.yml]
  close:
    kind: bool
    default: false
    scoped: true
    help: "makes an open site private again, if it has `private: true`"
    playbooks: [rolling_update.yml]
  images_from:
    kind: name
    help: releases exactly the images that this other stack runs, without a build
    playbooks: [rolling_update.yml]
  services:
    kind: names
    help: the services whose images change; by default all
    help_in:
      lint.yml: checks a release that changes only the images of these services
      maintenance.yml: the services to rebalance at the end; by default all
      rebalance.yml: the services to spread; by default all
      start.yml: the services to start; by default all
      stop.yml: the services to stop; by default all
    playbooks:
      [lint.yml, maintenance.yml, node_replace.yml, rebalance.yml, restore.yml, rolling_update.yml, scale.yml,
       site.yml, start.yml, stop.yml]
  service:
    kind: name
    help: the service to work on
    help_in:
      add.yml: &web the service that gets the HTTPS requests; by default the one with an HTTP port
      init.yml: *web
      logs.yml: the service whose logs to show; by default all
      restart.yml: the service to restart; by default all, one at a time
      rotate_password.yml: the database's service; by default all
      scale.yml: the service to scale
      stats.yml: the service to measure; by default all
      upgrade_database.yml: the PostgreSQL service, such as db
      volume_keep.yml: the service; by default all that have data outside their volumes
      volume_restore_file.yml: the service, if several have their own data at the path
    playbooks:
      [add.yml, exec.yml, init.yml, logs.yml, restart.yml, scale.yml, stats.yml, upgrade_database.yml, volume_keep.yml,
       volume_restore_file.yml, rotate_password.yml]
  replicas:
    kind: whole
    least: 1
    most: 9999
    help: the number of replicas for -e service=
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
  watch:
    kind: bool
    default: true
    help: keeps watching for failures once the site is live; without it, the run ends after its checks
    playbooks: [restart.yml, rollback.yml, rolling_update.yml, scale.yml]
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
    help: goes on despite failed checks, except those that protect data or access
    help_in:
      adopt.yml: adopts the stack although its services differ from the file, and despite failed checks of hosts
      backup.yml: backs up without the volumes that no node has, or with a short loss of the quorum, and despite
        failed checks of hosts
      lint.yml: turns errors into warnings, except those that protect data or access
      locks.yml: releases the lock although its holder is active, which stops that run
      maintenance.yml: drains a node although its tasks fit nowhere else or PostgreSQL cannot spare it, and despite
        failed checks of hosts
      maintenance_page.yml: switches the page despite failed checks of hosts
      node_remove.yml: removes the node although its tasks fit nowhere else or PostgreSQL cannot spare it, and despite
        failed checks of hosts
      node_replace.yml: rejoins the machine despite errors of the host, network and lint checks
      postgres.yml: runs despite failed checks of hosts
      rebalance.yml: moves tasks despite failed checks of hosts
      registry_prune.yml: prunes despite failed checks of hosts; images of recorded releases still stay
      restart.yml: restarts despite failed checks of hosts
      restore.yml: restores despite errors of the host and lint checks; it still overwrites no data
      rollback.yml: rolls back despite errors of the host and lint checks, or from an older pipeline
      rolling_update.yml: releases despite errors of the host and lint checks, except those that protect data or
        access, or from an older pipeline
      rotate_ca.yml: replaces the CA despite failed checks of hosts
      rotate_secrets.yml: rotates although images would change too, and despite errors of the host and lint checks
      scale.yml: scales although images would change too, and despite errors of the host and lint checks
      site.yml: applies despite errors of the host, network and lint checks, except those that protect data or access; also
        drains nodes without spare capacity
      start.yml: starts the stack despite failed checks of hosts
      stop.yml: stops the stack despite failed checks of hosts
      teardown.yml: removes the stack despite failed checks of hosts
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
    help: the checks whose errors become warnings
    inventory: true
    affects:
      [add_backups.yml, adopt.yml, backup.yml, doctor.yml, lint.yml, maintenance.yml, maintenance_page.yml, node_remove.yml,
       node_replace.yml, postgres.yml, rebalance.yml, recover_quorum.yml, registry_prune.yml, restart.yml,
       restore.yml, rollback.yml, rolling_update.yml, rotate_ca.yml, rotate_secrets.yml, scale.yml, site.yml,
       start.yml, stop.yml, teardown.yml, volume_move.yml, volume_restore.yml, volume_import.yml, move_database.yml,
       volume_keep.yml, rehearse.yml, upgrade_database.yml, volume_load.yml, volume_restore_file.yml,
       link.yml, open.yml, rotate_password.yml]
  recreate:
    kind: names
    asks: true
    help: services that may be removed and created again where Swarm cannot update them in place
    help_in: {lint.yml: checks a release that may remove these services and create them again}
    playbooks: [lint.yml, rollback.yml, rolling_update.yml, site.yml]
  old_database:
    kind: names
    asks: true
    help: services that may return to their outdated volumes after move_database.yml; they lack all writes since then
    help_in: {lint.yml: checks a release in which these services return to their volumes from before move_database.yml}
    playbooks: [lint.yml, rollback.yml, rolling_update.yml, site.yml]
  new_credentials:
    kind: bool
    asks: true
    default: false
    help: generates new passwords if the controller lacks the cluster's
    help_in: {lint.yml: checks the stack although the controller lacks the cluster's passwords}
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
    help: makes this project the owner of another project's stack
    help_in: {site.yml: makes this project the owner of the cluster's settings and of another project's stacks}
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
    help: the volume, by its name in the stack file
    help_in:
      volume_load.yml: the volume's name in the stack file; by default all data of the stack
      volume_restore.yml: the volume's name in the stack file, or a host folder's path; by default all data of the stack
    playbooks: [volume_move.yml, volume_restore.yml, volume_import.yml, volume_load.yml]
  path:
    kind: phrase
    help: a file or folder in the container to keep, besides the data that the check finds
    help_in: {volume_restore_file.yml: the file's path in the container}
    playbooks: [volume_keep.yml, volume_restore_file.yml]
    scoped: true
  task:
    kind: text
    help: the IDs of the tasks whose versions win conflicts, separated by commas; `volume` means the volume's own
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
    help_in: {volume_import.yml: "the node that gets a source from the controller, if several could"}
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
    help_in: {postgres.yml: the replica for resync, volume_import.yml: the node that has the source}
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
    playbooks: [postgres.yml, volume_restore.yml]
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
    help: accepts the loss of a dead machine's data that has no backup
    help_in:
      site.yml: accepts the loss of data that only a reinstalled machine had, and takes over another swarm's backup repository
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
  sources:
    kind: text
    one_of: [recorded, checkout]
    scoped: true
    help: the code to build if the checkout has other sources than the release that ran
    playbooks: [recover.yml, node_remove.yml, node_replace.yml]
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
    help_in: {volume_restore.yml: cluster archives to take the data from instead of the scheduled backups}
    playbooks: [restore.yml, volume_restore.yml]
  snapshot:
    kind: text
    default: latest
    help: the ID of the snapshot to restore, or a time in UTC for the last ones before it
    help_in:
      rehearse.yml: &copied a time in UTC for the last snapshots before it, or `now` to back production up first
      volume_load.yml: *copied
    playbooks: [volume_restore.yml, volume_restore_file.yml, volume_load.yml, rehearse.yml, recover.yml, node_remove.yml, node_replace.yml]
  from_cluster:
    kind: text
    help: the cluster whose snapshots are restored, as the list of snapshots names it
    playbooks: [volume_restore.yml, volume_restore_file.yml, volume_load.yml, rehearse.yml, recover.yml, node_remove.yml, node_replace.yml]
  again:
    kind: bool
    default: false
    help: fills a volume even if its last restore or import had the same source
    playbooks: [volume_restore.yml, volume_import.yml, volume_load.yml]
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
    help: the folder for cluster archives; by default backups/ beside the inventory
    inventory: true
    affects: &archiving [backup.yml, restore.yml, volume_restore.yml]
  backup_identity_file:
    kind: path
    help: the key file that decrypts archives; by default the one among the credentials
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
    help: the number of archives to keep; 0 keeps all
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
    help: where to write the JSON report; by default in artifacts/
    help_in:
      doctor.yml: where to write the JSON report; by default artifacts/doctor.json
      lint.yml: where to write the JSON report; by default artifacts/lint.json
      stats.yml: where to write the JSON report; by default artifacts/stats.json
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
       registry_prune.yml, volume_restore.yml, volume_import.yml, recover.yml, rehearse.yml, upgrade_database.yml,
       volume_load.yml, rotate_password.yml,
       open.yml]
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
  expose:
    kind: text
    several: true
    scoped: true
    help: what containers' ports become, each as SERVICE:PORT=site, =/PATH, =SUBDOMAIN., =public or =closed
    playbooks: [add.yml, init.yml]
  compose_file:
    kind: path
    several: true
    scoped: true
    help: the Compose files; by default those for production, or else those that Docker Compose reads
    playbooks: [add.yml, init.yml]
  public:
    kind: bool
    default: false
    scoped: true
    help: opens the site to everybody from its first release
    playbooks: [add.yml, add_staging.yml, init.yml]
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
