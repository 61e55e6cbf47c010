---
# What is done meanwhile: a role, or a file of tasks with its whole path. The tasks keep their tags.
# guard_work: {name: monsterstack.swarm.stack, tasks_from: restart.yml}

# What is done under the same locks before the first visitor asks, in the same form: images are built, for example.
guard_prepare: nothing.yml

# Whether the work needs the cluster's lock. Taken by this run already, it is only given back at the end.
guard_cluster: false
# The manager through which the cluster is locked; empty: the play's own host.
guard_through: ""
# The stack whose lock the work needs; empty: none.
guard_stack: ""
# Keep the locks for the plays that come after: the last of them, or the end of the run, gives them back.
guard_keep: false
# Seconds to wait for others who have one of the locks.
guard_lock_wait: 0

# The probe that asks for the page meanwhile, as availability_probe takes it; empty: none.
guard_probe: {}
# The host that stands for it, where the play's own goes away; empty: the play's own.
guard_probe_through: ""
# Whether the probe's report is shown when it has ended.
guard_report: true
# What the refusal says when requests were lost, with %s for their number; empty: no refusal.
guard_refusal: ""
