---
argument_specs:
  main:
    short_description: Locks and a probe around any work
    description:
      - Takes the locks, begins to ask for the page, does the work, and ends all of it after success and failure.
      - Registers C(guard_running), the answer of C(_stack_lock) for O(guard_stack), and C(guard_probed), that
        of C(_availability_probe) when the probe has ended.
    options:
      guard_work:
        type: raw
        required: true
        description: What is done meanwhile. A role, with the keys C(name) and C(tasks_from), or the path of a file of tasks.
      guard_prepare:
        type: raw
        default: nothing.yml
        description: What is done under the same locks before the probe begins, in the form of O(guard_work).
      guard_cluster:
        type: bool
        default: false
        description: Whether the cluster is locked.
      guard_through:
        type: str
        default: ""
        description: Manager through which the cluster is locked; empty for the play's own host.
      guard_stack:
        type: str
        default: ""
        description: Name of the stack that is locked; empty for none.
      guard_keep:
        type: bool
        default: false
        description: Whether the locks are kept for the plays that come after.
      guard_lock_wait:
        type: int
        default: 0
        description: Seconds to wait for others who have one of the locks.
      guard_probe:
        type: dict
        default: {}
        description: The probe that runs meanwhile, as C(_availability_probe) takes it; empty for none.
      guard_probe_through:
        type: str
        default: ""
        description: Host that stands for the probe instead of the play's own.
      guard_report:
        type: bool
        default: true
        description: Whether the probe's report is shown.
      guard_refusal:
        type: str
        default: ""
        description: Refusal when requests were lost, with C(%s) for their number; empty for none.
