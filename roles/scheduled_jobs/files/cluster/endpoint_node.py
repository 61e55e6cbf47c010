"""The entry point that a leader of any version starts on this node. Its name must not change."""

import runpy

runpy.run_module("swarm_jobs.jobs.endpoint_node", run_name="__main__", alter_sys=True)
