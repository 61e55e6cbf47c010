---
__scheduled_jobs_folder: /usr/local/lib/swarm-jobs
__scheduled_jobs_units: [swarm-endpoints.service, swarm-jobs.service, swarm-jobs.timer, swarm-watch.service]
# The programs and everything that they import from plugins/module_utils. A test imports them with only these files.
__scheduled_jobs_sources:
  - backup/node_program.py
  - diagnostics/disks.py
  - diagnostics/expiry.py
  - edge/route_requests.py
  - edge/route_site.py
  - edge/served_certificates.py
  - engine/background.py
  - engine/client.py
  - engine/commands.py
  - engine/daemon.py
  - engine/frames.py
  - engine/image_store.py
  - engine/inside.py
  - engine/lock.py
  - engine/next_run.py
  - engine/private_files.py
  - engine/progress.py
  - engine/secure.py
  - engine/specs.py
  - hosts/dockerd.py
  - hosts/node_certificate.py
  - hosts/system.py
  - jobs/endpoint_calls.py
  - jobs/endpoint_node.py
  - jobs/endpoint_plan.py
  - jobs/endpoint_repair.py
  - jobs/endpoint_state.py
  - jobs/report.py
  - jobs/runner.py
  - jobs/runs.py
  - jobs/state.py
  - jobs/worker_restart.py
  - model/addresses.py
  - model/api.py
  - model/bundled.py
  - model/codec.py
  - model/detail.py
  - model/discovery.py
  - model/findings.py
  - model/held.py
  - model/ignored.py
  - model/modes.py
  - model/networks.py
  - model/node_names.py
  - model/nodes.py
  - model/passwords.py
  - model/placement.py
  - model/private_site.py
  - model/redaction.py
  - model/references.py
  - model/replaced.py
  - model/route_targets.py
  - model/run_labels.py
  - model/stopped.py
  - model/task_presence.py
  - model/text.py
  - model/units.py
  - model/workers.py
  - postgres/quorum.py
  - records/history.py
  - records/source.py
  - records/stored.py
  - results/delivery.py
  - results/notifications.py
  - rollout/exits.py
  - rollout/route_result.py
  - rollout/snapshot.py
  - stackfile/compose.py
  - stackfile/compose_values.py
  - stackfile/dialect.py
  - stackfile/mounts.py
  - stackfile/postgres_proxy.py
  - stackfile/route_labels.py
  - stackfile/route_values.py
  - stackfile/schedule.py
  - stackfile/start_order.py
  - stackfile/yaml_parser.py
  - watch/incidents.py
  - watch/job_runs.py
  - watch/problems.py
  - watch/program.py
  - watch/running_out.py
  - watch/store.py
__scheduled_jobs_origins: "{{ [role_path ~ '/../../plugins/module_utils/'] | product(__scheduled_jobs_sources) | map('join') | list
  + [role_path ~ '/files/'] | product(__scheduled_jobs_units) | map('join') | list }}"
__scheduled_jobs_unit_files: "{{ ['/etc/systemd/system/'] | product(__scheduled_jobs_units) | map('join') | list }}"
__scheduled_jobs_program_files: "{{ [__scheduled_jobs_folder ~ '/swarm_jobs/']
  | product(__scheduled_jobs_sources) | map('join') | list }}"
__scheduled_jobs_texts: "{{ query('ansible.builtin.file', *__scheduled_jobs_origins, rstrip=false) }}"
__scheduled_jobs_digest: "{{ __scheduled_jobs_texts | join | hash('sha256') }}"
__scheduled_jobs_receivers_file: "{{ __scheduled_jobs_folder }}/receivers.json"
__scheduled_jobs_has_other_receivers: "{{ scheduled_jobs_receivers is not none
  and scheduled_jobs_host_info.files.get(__scheduled_jobs_receivers_file)
  != (scheduled_jobs_receivers | to_json | hash('sha256') if scheduled_jobs_receivers else none) }}"
__scheduled_jobs_is_due: "{{ not scheduled_jobs_host_info.job_timer
  or __scheduled_jobs_has_other_receivers
  or 'swarm-jobs.timer' in scheduled_jobs_host_info.stopped_units | default([])
  or (__scheduled_jobs_folder ~ '/repair-endpoints' in scheduled_jobs_host_info.files) != scheduled_jobs_repair_endpoints | bool
  or scheduled_jobs_host_info.files.get(__scheduled_jobs_folder ~ '/installed') != __scheduled_jobs_digest | hash('sha256')
  or scheduled_jobs_host_info.files.get(__scheduled_jobs_folder ~ '/logins.json') != scheduled_jobs_logins | to_json | hash('sha256') }}"
