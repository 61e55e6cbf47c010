---
# The playbook that was typed, without .yml, if it needs something said: options.yml refuses what it cannot do.
preflight_operation: ""
# The tags that a run of the operation may be reduced to; options.yml judges by them.
preflight_parts: []
# Whether the operation needs the stack's own file, which options.yml judges then.
preflight_reads_stack: false

# Start engines that are installed and stand still.
preflight_start: false
# Unlock locked managers, and extend expired node certificates.
preflight_unlock: false

# Ask the managers for their services too.
preflight_services: true

# What the plan is for. Hosts that are not in the cluster join it, and all get their roles and labels:
preflight_join: false
# the nodes of -e node= leave it:
preflight_remove: false
# the machines of -e node= were installed anew:
preflight_replace: false
# the nodes of -e node=, or all, are taken out of work one after the other:
preflight_turns: false
# no plan at all, because a backup brings its own:
preflight_restore: false

# Work for all stacks of the inventory's list, unless one is named.
preflight_stacks: false

# The run works on what the cluster has recorded: errors in the stack's files are only warnings.
preflight_from_record: false

# The run releases as part of a restore or a recovery: rules about what is new only warn.
preflight_recovers: false

# Refuse where there is no cluster yet.
preflight_cluster: false

# Refuse where the stack is stopped.
preflight_started: false
# The run starts stopped services, so refuse where they wait for a dead node's data.
preflight_resumes: false

# Find the hosts of the stack's routes that the running edge has no certificate for: `preflight_new_hosts`.
preflight_routes: false

# Refuse where this controller has not the credentials that the cluster was made with.
preflight_credentials: false
# The same, and refuse where secrets that nobody else has would go with the stack.
preflight_ending: false
# Refuse what finds no place, and logins at registries that end before the nodes have pulled for the last time.
preflight_release: false
# The run changes only one stack's services: gather no facts about the hosts' setup, and only the images that it needs.
preflight_short: false
# Leave what the stack cannot do on these hosts to the linter, which names all of it.
preflight_lint: false
# Ask no host: there is no plan then, and nobody to work through.
preflight_offline: false

# Leave out unreachable hosts with a warning. A run that applies one of preflight_roles still fails for them.
preflight_skip_unreachable: false

# Roles of which the preflight finds out on which hosts they have something to do: docker_engine, registry, virtual_address, volume_backup.
preflight_roles: []

# Lock the cluster: cluster, or changes (only where the plan changes something); empty: no lock.
preflight_lock: ""
