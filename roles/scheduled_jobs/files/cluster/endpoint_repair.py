"""The entry point that swarm-endpoints.service starts. Its name must not change."""

import runpy

runpy.run_module("swarm_jobs.jobs.endpoint_repair", run_name="__main__", alter_sys=True)
