---
__scheduled_jobs_folder: /usr/local/lib/swarm-jobs
__scheduled_jobs_units: [swarm-endpoints.service, swarm-jobs.service, swarm-jobs.timer]
# The program and everything that it imports from plugins/module_utils. A test imports it with only these files.
__scheduled_jobs_sources:
  - cluster/endpoint_calls.py
  - cluster/endpoint_node.py
  - cluster/endpoint_plan.py
  - cluster/endpoint_repair.py
  - cluster/endpoint_state.py
  - cluster/job_runner.py
  - cluster/job_runs.py
  - cluster/job_state.py
  - cluster/postgres_quorum.py
  - engine/client.py
  - engine/commands.py
  - engine/frames.py
  - engine/lock.py
  - engine/next_run.py
  - engine/specs.py
  - model/addresses.py
  - model/api.py
  - model/bundled.py
  - model/compose.py
  - model/compose_values.py
  - model/dialect.py
  - model/findings.py
  - model/held.py
  - model/ignored.py
  - model/networks.py
  - model/placement.py
  - model/discovery.py
  - model/postgres_proxy.py
  - model/references.py
  - model/replaced.py
  - model/run_labels.py
  - model/schedule.py
  - model/stack_yaml.py
  - model/start_order.py
  - model/modes.py
  - model/mounts.py
  - model/stopped.py
  - model/text.py
  - release/codec.py
  - release/history.py
  - release/stored.py
__scheduled_jobs_origins: "{{ [role_path ~ '/../../plugins/module_utils/'] | product(__scheduled_jobs_sources) | map('join') | list
  + [role_path ~ '/files/'] | product(__scheduled_jobs_units) | map('join') | list }}"
__scheduled_jobs_unit_files: "{{ ['/etc/systemd/system/'] | product(__scheduled_jobs_units) | map('join') | list }}"
__scheduled_jobs_program_files: "{{ [__scheduled_jobs_folder ~ '/swarm_jobs/'] | product(__scheduled_jobs_sources) | map('join') | list }}"
__scheduled_jobs_texts: "{{ query('ansible.builtin.file', *__scheduled_jobs_origins, rstrip=false) }}"
__scheduled_jobs_digest: "{{ __scheduled_jobs_texts | join | hash('sha256') }}"
