"""The entry point that swarm-jobs.service starts. Its name must not change."""

import runpy

runpy.run_module("swarm_jobs.jobs.runner", run_name="__main__", alter_sys=True)
