---
# The playbook that was typed, without .yml, if it needs something said: options.yml refuses what it cannot do.
survey_operation: ""
# The tags that a run of the operation may be reduced to; options.yml judges by them.
survey_parts: []
# Whether the operation needs the stack's own file, which options.yml judges then.
survey_reads_stack: false

# Start engines that are installed and stand still.
survey_start: false
# Unlock locked managers, and extend expired node certificates.
survey_unlock: false

# Ask the managers for their services too.
survey_services: true

# What the plan is for. Hosts that are not in the cluster join it, and all get their roles and labels:
survey_join: false
# the nodes of -e node= leave it:
survey_remove: false
# the machines of -e node= were installed anew:
survey_replace: false
# the nodes of -e node=, or all, are taken out of work one after the other:
survey_turns: false
# no plan at all, because a backup brings its own:
survey_restore: false

# Work for all stacks of the inventory's list, unless one is named.
survey_stacks: false

# The run works on what the cluster has recorded: errors in the stack's files are only warnings.
survey_from_record: false

# The run releases as part of a restore or a recovery: rules about what is new only warn.
survey_recovers: false

# Refuse where there is no cluster yet.
survey_cluster: false

# Refuse where the stack is stopped.
survey_started: false
# The run starts stopped services, so refuse where they wait for a dead node's data.
survey_resumes: false

# Find the hosts of the stack's routes that the running edge has no certificate for: `survey_new_hosts`.
survey_routes: false

# Refuse where this controller has not the credentials that the cluster was made with.
survey_credentials: false
# The same, and refuse where secrets that nobody else has would go with the stack.
survey_ending: false
# Refuse what finds no place, and logins at registries that end before the nodes have pulled for the last time.
survey_release: false
# Leave what the stack cannot do on these hosts to the linter, which names all of it.
survey_lint: false
# Ask no host: there is no plan then, and nobody to work through.
survey_offline: false

# Leave out unreachable hosts with a warning. A run that applies one of survey_roles still fails for them.
survey_skip_unreachable: false

# Roles of which the survey finds out on which hosts they have something to do: docker_engine, registry, virtual_address, volume_backup.
survey_roles: []

# Lock the cluster: cluster, or changes (only where the plan changes something); empty: no lock.
survey_lock: ""
