---
# The swarm and its services. tests/monitoring/alerts.yml has a case for each alert.
groups:
  - name: cluster
    rules:
      # Playbooks that change the cluster hold its lock, and a release holds its stack's. A lock expires when its run
      # dies, so nothing stays silenced. Tasks get two more minutes to come back.
      - record: cluster:planned_work
        expr: max(max_over_time(swarm_lock_held{scope="cluster"}[2m]))
      - record: stack:planned_work
        expr: max by (stack) (max_over_time(swarm_lock_held{scope="stack"}[1m]))
      # The last known value, because the managers may be gone.
      - record: node:drained
        expr: max by (node) (last_over_time(swarm_node_availability{availability="drain"}[1h]) == 1)

      - alert: Heartbeat
        expr: vector(1)
        labels: {severity: none}
        annotations:
          summary: Prometheus and Alertmanager work. This alert always fires, and only monitoring_heartbeat receives it.

      # A reinstalled node may have a stale entry of the same name. Without managers the exporters tell which nodes are gone.
      # They also do after an election, while Swarm has no state for the node: else the alert would end and fire again.
      - alert: NodeDown
        expr: >-
          (max by (node) (swarm_node_up) == 0
          or (max by (node) (max_over_time(up{job=~"node|cadvisor"}[40s])) == 0 and on () swarm_api_up == 0)
          or (max by (node) (max_over_time(up{job=~"node|cadvisor"}[40s])) == 0 and on (node) swarm_node_state{state="unknown"} == 1))
          unless node:drained
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.node }} is down.
          command: monsterstack doctor

      # With fewer than three managers every maintenance of one interrupts the quorum.
      - alert: QuorumLost
        expr: >-
          max(swarm_api_up == 0 and max_over_time(swarm_quorum_lost[1m]) == 1)
          unless (cluster:planned_work and on () last_over_time(swarm_managers[15m]) < 3)
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The managers have no quorum. Tasks keep running, but Swarm replaces none. Start the managers that are down.
          command: monsterstack doctor

      - alert: ManagersUnreachable
        expr: max(swarm_api_up == 0 unless max_over_time(swarm_quorum_lost[1m]) == 1) unless cluster:planned_work
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No manager answers, so the state of nodes and services is unknown.
          command: monsterstack doctor

      - alert: QuorumAtRisk
        expr: max(swarm_quorum_margin and swarm_managers_reachable < swarm_managers) unless cluster:planned_work
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A manager is unreachable. The quorum survives {{ $value }} more failures.
          command: monsterstack status

      - alert: NodeLeftInMaintenance
        expr: max by (node) (swarm_node_maintenance) == 1 unless on () cluster:planned_work
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The maintenance of {{ $labels.node }} did not finish, so the node gets no tasks. Repair it, then reactivate it.
          command: monsterstack maintenance nothing {{ $labels.node }}

      - alert: ServiceDown
        expr: >-
          max by (stack, service) (swarm_service_replicas_running == 0 and swarm_service_replicas_desired > 0)
          unless on (stack) stack:planned_work unless on () cluster:planned_work
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No task of {{ $labels.service }} runs.
          command: docker service ps --no-trunc {{ $labels.service }}

      - alert: ServiceDegraded
        expr: >-
          max by (stack, service) ((swarm_service_replicas_running > 0) < swarm_service_replicas_desired)
          unless on (stack) stack:planned_work unless on () cluster:planned_work
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.service }} has only {{ $value }} of its replicas."
          command: docker service ps --no-trunc {{ $labels.service }}

      # Failures stay in the window for five minutes: also those during maintenance, and those of a removed service.
      - alert: ServiceCrashLooping
        expr: >-
          max by (stack, service) (increase(swarm_service_task_failures_total[5m]) and swarm_service_task_failures_total) >= 3
          unless on () max_over_time(swarm_lock_held{scope="cluster"}[5m])
        labels: {severity: critical}
        annotations:
          summary: The tasks of {{ $labels.service }} keep failing.
          command: docker service logs --tail 50 {{ $labels.service }}

      - alert: UpdatePaused
        expr: max by (stack, service) (swarm_service_update_state{state=~"paused|rollback_paused"}) == 1 unless on (stack) stack:planned_work
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Swarm paused the update of {{ $labels.service }}, so old and new tasks may run side by side.
          command: docker service ps --no-trunc {{ $labels.service }}

      - alert: ReleaseFailed
        expr: >-
          max by (stack, tag, verdict) (swarm_last_release_info{verdict!="converged"})
          and on (stack) time() - swarm_last_release_timestamp_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: The release {{ $labels.tag }} of {{ $labels.stack }} ended as {{ $labels.verdict }}.
          command: monsterstack releases --stack {{ $labels.stack }}

      - alert: TaskNearMemoryLimit
        expr: >-
          max by (stack, service) (container_memory_working_set_bytes{service!=""} / (container_spec_memory_limit_bytes > 0)) > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A task of {{ $labels.service }} uses {{ $value | humanizePercentage }} of its memory limit.
          command: monsterstack stats

      # A certificate is renewed when a third of its life is left, so at a quarter the renewal is late.
      # One that lives for over 180 days is usually renewed by a person, who needs more notice.
      - alert: CertificateExpiring
        expr: >-
          min by (host) (swarm_certificate_expiry_timestamp_seconds - time()
          < clamp_max((swarm_certificate_expiry_timestamp_seconds - swarm_certificate_start_timestamp_seconds) / 4, 21 * 86400)
          or swarm_certificate_expiry_timestamp_seconds - time() < 60 * 86400
          and swarm_certificate_expiry_timestamp_seconds - swarm_certificate_start_timestamp_seconds > 180 * 86400)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The certificate of {{ $labels.host }} expires in {{ $value | humanizeDuration }}.
          command: monsterstack doctor

      # The maintenance page answers 503 on purpose.
      - alert: EdgeErrors
        expr: >-
          sum by (service) (rate(traefik_service_requests_total{code=~"5..", service!="pages@file"}[2m]))
          / sum by (service) (rate(traefik_service_requests_total[2m])) > 0.05
          unless on () cluster:planned_work
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.service }} fail."
          command: monsterstack status

      - alert: TargetDown
        expr: >-
          max by (job, service, node) (up{job=~"node|cadvisor"}) == 0 unless on (node) (node:drained or max by (node) (swarm_node_up) == 0)
          unless on () cluster:planned_work
          or min by (job, service, node) (up{job!~"node|cadvisor"}) == 0 unless on () cluster:planned_work
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape {{ or $labels.service $labels.job }}{{ with $labels.node }} on {{ . }}{{ end }}.
          command: monsterstack status

      - alert: NotificationsFailing
        expr: max by (integration) (increase(alertmanager_notifications_failed_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Alertmanager cannot deliver by {{ $labels.integration }}.
          command: monsterstack logs alertmanager --stack monitoring
