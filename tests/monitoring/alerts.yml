---
# promtool test rules tests/monitoring/alerts.yml
# Each alert has a case in which it fires. The cases at the end are planned work, which must raise none.
rule_files: [../../stacks/monitoring/rules/*.yml]
evaluation_interval: 10s
tests:
  - name: the heartbeat always fires
    interval: 10s
    input_series: []
    alert_rule_test:
      - eval_time: 1m
        alertname: Heartbeat
        exp_alerts:
          - exp_labels: {severity: none}
            exp_annotations:
              summary: Prometheus and Alertmanager work. This alert always fires, and only monitoring_heartbeat receives it.

  - name: one cAdvisor reports only its node, one its tasks too, and one is down
    interval: 1m
    input_series:
      - {series: 'up{job="cadvisor", node="w1"}', values: 1x15}
      - {series: 'container_memory_working_set_bytes{node="w1", id="/"}', values: 9x15}
      - {series: 'up{job="cadvisor", node="w2"}', values: 1x15}
      - {series: 'container_memory_working_set_bytes{node="w2", task="shop_web.1.a"}', values: 9x15}
      - {series: 'up{job="cadvisor", node="w3"}', values: 0x15}
    alert_rule_test:
      - eval_time: 11m
        alertname: TaskMetricsMissing
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: >-
                cAdvisor reports no tasks on w1. With containerd's image store it needs version 0.54 or later,
                and the socket /run/containerd/containerd.sock.
              command: docker service logs --tail 20 monitoring_cadvisor

  - name: a node loses power, beside a drained one and a stale entry
    interval: 10s
    input_series:
      - {series: 'swarm_node_up{node="w1", node_id="a"}', values: 1x5 0x20}
      - {series: 'swarm_node_up{node="w2", node_id="b"}', values: 0x25}
      - {series: 'swarm_node_availability{node="w2", availability="drain"}', values: 1x25}
      - {series: 'swarm_node_up{node="w3", node_id="old"}', values: 0x25}
      - {series: 'swarm_node_up{node="w3", node_id="new"}', values: 1x25}
    alert_rule_test:
      - {eval_time: 50s, alertname: NodeDown}
      - eval_time: 70s
        alertname: NodeDown
        exp_alerts:
          - exp_labels: {severity: critical, node: w1}
            exp_annotations:
              summary: The node w1 is down.
              command: monsterstack doctor

  - name: the alert of a dead leader lasts through a slow election
    interval: 10s
    input_series:
      - {series: 'swarm_api_up', values: 1 0x7 1x9}
      - {series: 'up{job="node", node="m1"}', values: 1 0x17}
      - {series: 'up{job="node", node="m2"}', values: 1x18}
      - {series: 'swarm_node_up{node="m1"}', values: 1x11 0x6}
      - {series: 'swarm_node_state{node="m1", state="unknown"}', values: 0x8 1x2 0x6}
      - {series: 'swarm_node_state{node="m2", state="unknown"}', values: 0x8 1x2 0x6}
    promql_expr_test:
      - expr: &down count by (node) (ALERTS{alertname="NodeDown", alertstate="firing"})
        eval_time: 80s
        exp_samples: [{labels: '{node="m1"}', value: 1}]
      - {expr: *down, eval_time: 110s, exp_samples: [{labels: '{node="m1"}', value: 1}]}

  - name: the only manager loses power
    interval: 10s
    input_series:
      - {series: 'swarm_api_up', values: 1x5 0x20}
      - {series: 'swarm_quorum_lost', values: 0x25}
      - {series: 'up{job="node", node="m1"}', values: 1x5 0x20}
      - {series: 'up{job="cadvisor", node="m1"}', values: 1x5 0x20}
      - {series: 'up{job="node", node="w1"}', values: 1x25}
      - {series: 'up{job="cadvisor", node="w1"}', values: 0x25}
    alert_rule_test:
      - eval_time: 2m
        alertname: NodeDown
        exp_alerts:
          - exp_labels: {severity: critical, node: m1}
            exp_annotations:
              summary: The node m1 is down.
              command: monsterstack doctor
      - eval_time: 2m
        alertname: ManagersUnreachable
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: No manager answers, so the state of nodes and services is unknown.
              command: monsterstack doctor
      - {eval_time: 2m, alertname: QuorumLost}

  - name: three managers lose their quorum, even during maintenance
    interval: 10s
    input_series:
      - {series: 'swarm_api_up', values: 1x5 0x20}
      - {series: 'swarm_quorum_lost', values: 0x5 1 0 1 1x17}
      - {series: 'swarm_managers', values: 3x5}
      - {series: 'swarm_lock_held{scope="cluster"}', values: 1x25}
    alert_rule_test:
      - {eval_time: 80s, alertname: QuorumLost}
      - eval_time: 90s
        alertname: QuorumLost
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: The managers have no quorum. Tasks keep running, but Swarm replaces none. Start the managers that are down.
              command: monsterstack doctor
      - {eval_time: 3m, alertname: ManagersUnreachable}

  - name: one of three managers is unreachable
    interval: 10s
    input_series:
      - {series: 'swarm_managers', values: 3x20}
      - {series: 'swarm_managers_reachable', values: 3x5 2x15}
      - {series: 'swarm_quorum_margin', values: 1x5 0x15}
    alert_rule_test:
      - {eval_time: 110s, alertname: QuorumAtRisk}
      - eval_time: 2m
        alertname: QuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: A manager is unreachable. The quorum survives 0 more failures.
              command: monsterstack status

  - name: a maintenance dies and its lock expires
    interval: 1m
    input_series:
      - {series: 'swarm_node_maintenance{node="w1"}', values: 1x20}
      - {series: 'swarm_lock_held{scope="cluster"}', values: 1x5 stale}
    alert_rule_test:
      - {eval_time: 8m, alertname: NodeLeftInMaintenance}
      - eval_time: 15m
        alertname: NodeLeftInMaintenance
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: The maintenance of w1 did not finish, so the node gets no tasks. Repair it, then reactivate it.
              command: monsterstack maintenance nothing w1

  - name: a service loses all tasks while another stack is released
    interval: 10s
    input_series:
      - {series: 'swarm_service_replicas_running{stack="shop", service="shop_web"}', values: 2x5 0x30}
      - {series: 'swarm_service_replicas_desired{stack="shop", service="shop_web"}', values: 2x35}
      - {series: 'swarm_lock_held{scope="stack", stack="blog"}', values: 1x35}
    alert_rule_test:
      - {eval_time: 110s, alertname: ServiceDown}
      - eval_time: 2m
        alertname: ServiceDown
        exp_alerts:
          - exp_labels: {severity: critical, stack: shop, service: shop_web}
            exp_annotations:
              summary: No task of shop_web runs.
              command: docker service ps --no-trunc shop_web
      - {eval_time: 5m, alertname: ServiceDegraded}

  - name: a service loses one task
    interval: 10s
    input_series:
      - {series: 'swarm_service_replicas_running{stack="shop", service="shop_web"}', values: 3x5 2x30}
      - {series: 'swarm_service_replicas_desired{stack="shop", service="shop_web"}', values: 3x35}
    alert_rule_test:
      - {eval_time: 3m, alertname: ServiceDegraded}
      - eval_time: 4m
        alertname: ServiceDegraded
        exp_alerts:
          - exp_labels: {severity: warning, stack: shop, service: shop_web}
            exp_annotations:
              summary: shop_web has only 2 of its replicas.
              command: docker service ps --no-trunc shop_web

  - name: a service keeps crashing until it is removed
    interval: 10s
    input_series:
      - {series: 'swarm_service_task_failures_total{stack="shop", service="shop_web"}', values: 0x5 1x5 2+1x10 stale}
    alert_rule_test:
      - {eval_time: 100s, alertname: ServiceCrashLooping}
      - {eval_time: 4m, alertname: ServiceCrashLooping}
      - eval_time: 150s
        alertname: ServiceCrashLooping
        exp_alerts:
          - exp_labels: {severity: critical, stack: shop, service: shop_web}
            exp_annotations:
              summary: The tasks of shop_web keep failing.
              command: docker service logs --tail 50 shop_web

  - name: an update is paused
    interval: 1m
    input_series:
      - {series: 'swarm_service_update_state{stack="shop", service="shop_web", state="paused"}', values: 0 1x10}
      - {series: 'swarm_service_update_state{stack="shop", service="shop_db", state="completed"}', values: 1x11}
    alert_rule_test:
      - eval_time: 7m
        alertname: UpdatePaused
        exp_alerts:
          - exp_labels: {severity: warning, stack: shop, service: shop_web}
            exp_annotations:
              summary: Swarm paused the update of shop_web, so old and new tasks may run side by side.
              command: docker service ps --no-trunc shop_web

  - name: a release is rolled back
    interval: 1m
    input_series:
      - {series: 'swarm_last_release_info{stack="shop", tag="2.0", verdict="rolled_back"}', values: 1x70}
      - {series: 'swarm_last_release_timestamp_seconds{stack="shop"}', values: 0x70}
    alert_rule_test:
      - eval_time: 1m
        alertname: ReleaseFailed
        exp_alerts:
          - exp_labels: {severity: warning, stack: shop, tag: "2.0", verdict: rolled_back}
            exp_annotations:
              summary: The release 2.0 of shop ended as rolled_back.
              command: monsterstack releases --stack shop
      - {eval_time: 61m, alertname: ReleaseFailed}

  - name: a task is near its memory limit, and another has none
    interval: 1m
    input_series:
      - {series: 'container_memory_working_set_bytes{stack="shop", service="shop_web"}', values: 95x15}
      - {series: 'container_spec_memory_limit_bytes{stack="shop", service="shop_web"}', values: 100x15}
      - {series: 'container_memory_working_set_bytes{stack="shop", service="shop_db"}', values: 95x15}
      - {series: 'container_spec_memory_limit_bytes{stack="shop", service="shop_db"}', values: 0x15}
    alert_rule_test:
      - eval_time: 11m
        alertname: TaskNearMemoryLimit
        exp_alerts:
          - exp_labels: {severity: warning, stack: shop, service: shop_web}
            exp_annotations:
              summary: A task of shop_web uses 95% of its memory limit.
              command: monsterstack stats

  - name: a certificate of 90 days has 10 left, and one of 6 days has 3
    interval: 1m
    input_series:
      - {series: 'swarm_certificate_expiry_timestamp_seconds{host="a.example.com"}', values: 864960x20}
      - {series: 'swarm_certificate_start_timestamp_seconds{host="a.example.com"}', values: -6912000+0x20}
      - {series: 'swarm_certificate_expiry_timestamp_seconds{host="b.example.com"}', values: 259200x20}
      - {series: 'swarm_certificate_start_timestamp_seconds{host="b.example.com"}', values: -259200+0x20}
    alert_rule_test:
      - eval_time: 16m
        alertname: CertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, host: a.example.com}
            exp_annotations:
              summary: The certificate of a.example.com expires in 10d 0h 0m 0s.
              command: monsterstack doctor

  - name: a long-lived certificate gets two months' notice
    interval: 5m
    input_series:
      - {series: 'swarm_certificate_expiry_timestamp_seconds{host="due"}', values: 5098560+0x5}
      - {series: 'swarm_certificate_start_timestamp_seconds{host="due"}', values: -66181440+0x5}
      - {series: 'swarm_certificate_expiry_timestamp_seconds{host="early"}', values: 5271360+0x5}
      - {series: 'swarm_certificate_start_timestamp_seconds{host="early"}', values: -66008640+0x5}
      - {series: 'swarm_certificate_expiry_timestamp_seconds{host="short"}', values: 3456960+0x5}
      - {series: 'swarm_certificate_start_timestamp_seconds{host="short"}', values: -4319040+0x5}
    alert_rule_test:
      - eval_time: 16m
        alertname: CertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, host: due}
            exp_annotations:
              summary: The certificate of due expires in 59d 0h 0m 0s.
              command: monsterstack doctor

  - name: a tenth of the requests fail
    interval: 10s
    input_series:
      - {series: 'traefik_service_requests_total{service="shop-web@swarm", code="200"}', values: 0+9x40}
      - {series: 'traefik_service_requests_total{service="shop-web@swarm", code="500"}', values: 0+1x40}
      - {series: 'traefik_service_requests_total{service="pages@file", code="503"}', values: 0+5x40}
    alert_rule_test:
      - eval_time: 5m
        alertname: EdgeErrors
        exp_alerts:
          - exp_labels: {severity: critical, service: "shop-web@swarm"}
            exp_annotations:
              summary: 10% of the requests to shop-web@swarm fail.
              command: monsterstack status

  - name: a task cannot be scraped, beside a dead node and a drained one
    interval: 1m
    input_series:
      - {series: 'up{job="tasks", service="shop_web", node="w1"}', values: 0x10}
      - {series: 'up{job="node", node="w2"}', values: 0x10}
      - {series: 'swarm_node_up{node="w2"}', values: 0x10}
      - {series: 'up{job="cadvisor", node="w3"}', values: 0x10}
      - {series: 'swarm_node_availability{node="w3", availability="drain"}', values: 1x10}
    alert_rule_test:
      - eval_time: 6m
        alertname: TargetDown
        exp_alerts:
          - exp_labels: {severity: warning, job: tasks, service: shop_web, node: w1}
            exp_annotations:
              summary: Prometheus cannot scrape shop_web on w1.
              command: monsterstack status

  - name: Slack keeps failing, and a webhook failed once
    interval: 1m
    input_series:
      - {series: 'alertmanager_notifications_failed_total{integration="slack"}', values: 0+1x20}
      - {series: 'alertmanager_notifications_failed_total{integration="webhook"}', values: 0x2 1x18}
    alert_rule_test:
      - eval_time: 12m
        alertname: NotificationsFailing
        exp_alerts:
          - exp_labels: {severity: warning, integration: slack}
            exp_annotations:
              summary: Alertmanager cannot deliver by slack.
              command: monsterstack logs alertmanager --stack monitoring

  - name: a disk is full, beside a read-only one
    interval: 10s
    input_series:
      - {series: 'node_filesystem_avail_bytes{node="w1", mountpoint="/", fstype="ext4"}', values: 50x5 5x10}
      - {series: 'node_filesystem_size_bytes{node="w1", mountpoint="/", fstype="ext4"}', values: 100x15}
      - {series: 'node_filesystem_readonly{node="w1", mountpoint="/", fstype="ext4"}', values: 0x15}
      - {series: 'node_filesystem_avail_bytes{node="w1", mountpoint="/snap", fstype="squashfs"}', values: 0x15}
      - {series: 'node_filesystem_size_bytes{node="w1", mountpoint="/snap", fstype="squashfs"}', values: 100x15}
      - {series: 'node_filesystem_readonly{node="w1", mountpoint="/snap", fstype="squashfs"}', values: 1x15}
    alert_rule_test:
      - {eval_time: 50s, alertname: DiskFull}
      - eval_time: 90s
        alertname: DiskFull
        exp_alerts:
          - exp_labels: {severity: critical, node: w1, mountpoint: "/"}
            exp_annotations:
              summary: / on w1 has 5% free.
              command: docker system df

  - name: a disk fills up
    interval: 1m
    input_series:
      - {series: 'node_filesystem_avail_bytes{node="w1", mountpoint="/", fstype="ext4"}', values: 390-1x90}
      - {series: 'node_filesystem_size_bytes{node="w1", mountpoint="/", fstype="ext4"}', values: 1000x90}
      - {series: 'node_filesystem_readonly{node="w1", mountpoint="/", fstype="ext4"}', values: 0x90}
    alert_rule_test:
      - {eval_time: 30m, alertname: DiskFillingUp}
      - eval_time: 70m
        alertname: DiskFillingUp
        exp_alerts:
          - exp_labels: {severity: warning, node: w1, mountpoint: "/"}
            exp_annotations:
              summary: At this rate / on w1 is full within a day.
              command: docker system df

  - name: inodes run out
    interval: 1m
    input_series:
      - {series: 'node_filesystem_files_free{node="w1", mountpoint="/", fstype="ext4"}', values: 5x10}
      - {series: 'node_filesystem_files{node="w1", mountpoint="/", fstype="ext4"}', values: 100x10}
      - {series: 'node_filesystem_readonly{node="w1", mountpoint="/", fstype="ext4"}', values: 0x10}
    alert_rule_test:
      - eval_time: 6m
        alertname: InodesLow
        exp_alerts:
          - exp_labels: {severity: warning, node: w1, mountpoint: "/"}
            exp_annotations:
              summary: / on w1 has 5% of its inodes left.
              command: df -i

  - name: memory runs out
    interval: 1m
    input_series:
      - {series: 'node_memory_MemAvailable_bytes{node="w1"}', values: 50 5x10}
      - {series: 'node_memory_MemTotal_bytes{node="w1"}', values: 100x11}
    alert_rule_test:
      - {eval_time: 5m, alertname: MemoryLow}
      - eval_time: 7m
        alertname: MemoryLow
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: w1 has 5% of its memory available.
              command: monsterstack stats

  - name: the processors are busy
    interval: 1m
    input_series:
      - {series: 'node_cpu_seconds_total{node="w1", mode="idle"}', values: 0+1x40}
      - {series: 'node_cpu_seconds_total{node="w2", mode="idle"}', values: 0+50x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: CpuBusy
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: The processors of w1 have been more than 90% busy for half an hour.
              command: monsterstack stats

  - name: a clock is a minute ahead
    interval: 1m
    input_series:
      - {series: 'node_time_seconds{node="w1"}', values: 60+60x10}
      - {series: 'node_time_seconds{node="w2"}', values: 1+60x10}
    alert_rule_test:
      - eval_time: 6m
        alertname: ClockSkew
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: The clock of w1 differs from Prometheus's by 1m 0s.
              command: timedatectl status

  - name: backups that stop on w1, never work on w2, and work on w3
    interval: 5m
    input_series:
      - {series: 'swarm_backup_last_success_timestamp_seconds{node="w1"}', values: 600x24}
      - {series: 'swarm_backup_last_success_timestamp_seconds{node="w2"}', values: 0x24}
      - {series: 'swarm_backup_last_success_timestamp_seconds{node="w3"}', values: 1+300x24}
      - {series: 'swarm_backup_configured_timestamp_seconds{node="w1"}', values: 1x24}
      - {series: 'swarm_backup_configured_timestamp_seconds{node="w2"}', values: 1200x24}
      - {series: 'swarm_backup_configured_timestamp_seconds{node="w3"}', values: 1x24}
      - {series: 'swarm_backup_max_age_seconds{node="w1"}', values: 3600x24}
      - {series: 'swarm_backup_max_age_seconds{node="w2"}', values: 3600x24}
      - {series: 'swarm_backup_max_age_seconds{node="w3"}', values: 3600x24}
      - {series: 'swarm_backup_failed{node="w2", task="backup"}', values: 1x24}
      - {series: 'swarm_backup_failed{node="w3", task="backup"}', values: 0x24}
    alert_rule_test:
      - {eval_time: 70m, alertname: BackupTooOld}
      - eval_time: 2h
        alertname: BackupTooOld
        exp_alerts:
          - exp_labels: {severity: critical, node: w1}
            exp_annotations:
              summary: w1 has had no good backup for 1h 50m 0s.
              command: monsterstack doctor
          - exp_labels: {severity: critical, node: w2}
            exp_annotations:
              summary: w2 has had no good backup for 1h 40m 0s.
              command: monsterstack doctor
      - eval_time: 10m
        alertname: BackupJobFailed
        exp_alerts:
          - exp_labels: {severity: warning, node: w2, task: backup}
            exp_annotations:
              summary: The last backup on w2 failed.
              command: monsterstack doctor

  - name: one job fails and one does not start, while m2 reports an old state
    interval: 1m
    input_series:
      - {series: 'swarm_jobs_checked_timestamp_seconds{node="m1"}', values: 60+60x20}
      - {series: 'swarm_jobs_checked_timestamp_seconds{node="m2"}', values: 1x20}
      - {series: 'swarm_job_failed{node="m1", name="shop_mail"}', values: 1x20}
      - {series: 'swarm_job_failed{node="m1", name="shop_report"}', values: 0x20}
      - {series: 'swarm_job_failed{node="m2", name="shop_report"}', values: 1x20}
      - {series: 'swarm_job_next_run_timestamp_seconds{node="m1", name="shop_mail"}', values: 120+60x20}
      - {series: 'swarm_job_next_run_timestamp_seconds{node="m1", name="shop_report"}', values: 60x20}
      - {series: 'swarm_job_next_run_timestamp_seconds{node="m2", name="shop_removed"}', values: 60x20}
    alert_rule_test:
      - eval_time: 20m
        alertname: ScheduledJobFailed
        exp_alerts:
          - exp_labels: {severity: warning, name: shop_mail}
            exp_annotations:
              summary: The last run of shop_mail failed, timed out or was missed.
              command: monsterstack jobs logs shop_mail
      - eval_time: 20m
        alertname: ScheduledJobOverdue
        exp_alerts:
          - exp_labels: {severity: warning, name: shop_report}
            exp_annotations:
              summary: A run of shop_report is due and has not started.
              command: monsterstack doctor

  - name: a release stops the database for five minutes
    interval: 1m
    input_series:
      - {series: 'swarm_lock_held{scope="stack", stack="shop"}', values: 1x6 stale}
      - {series: 'swarm_service_replicas_running{stack="shop", service="shop_db"}', values: 1 0x4 1x10}
      - {series: 'swarm_service_replicas_desired{stack="shop", service="shop_db"}', values: 1x15}
      - {series: 'swarm_last_release_info{stack="shop", verdict="converged"}', values: 1x15}
      - {series: 'swarm_last_release_timestamp_seconds{stack="shop"}', values: 0x15}
    promql_expr_test:
      - {eval_time: 15m, expr: 'count_over_time(ALERTS{alertstate="firing", alertname!="Heartbeat"}[15m])', exp_samples: []}

  - name: maintenance reboots one of three managers, which has the database
    interval: 1m
    input_series:
      - {series: 'swarm_lock_held{scope="cluster"}', values: 1x10 stale}
      - {series: 'swarm_node_maintenance{node="m1"}', values: 0 1x8 0x10}
      - {series: 'swarm_node_availability{node="m1", availability="drain"}', values: 0 1x8 0x10}
      - {series: 'swarm_node_up{node="m1"}', values: 1 1 0x6 1x10}
      - {series: 'up{job="node", node="m1"}', values: 1 0x9 1x10}
      - {series: 'swarm_managers', values: 3x20}
      - {series: 'swarm_managers_reachable', values: 3 3 2x6 3x11}
      - {series: 'swarm_quorum_margin', values: 1 1 0x6 1x11}
      - {series: 'swarm_service_replicas_running{stack="shop", service="shop_db"}', values: 1 0x9 1x10}
      - {series: 'swarm_service_replicas_desired{stack="shop", service="shop_db"}', values: 1x20}
      - {series: 'swarm_service_task_failures_total{stack="shop", service="shop_db"}', values: 0x8 2 5x10}
    promql_expr_test:
      - {eval_time: 19m, expr: 'count_over_time(ALERTS{alertstate="firing", alertname!="Heartbeat"}[19m])', exp_samples: []}

  - name: maintenance reboots the only manager
    interval: 10s
    input_series:
      - {series: 'swarm_lock_held{scope="cluster"}', values: 1x45 stale}
      - {series: 'swarm_node_availability{node="m1", availability="drain"}', values: 0 1x4 stale _x29 1 0x30}
      - {series: 'swarm_managers', values: 1x5 stale _x29 1x30}
      - {series: 'swarm_api_up', values: 1x5 0x29 1x30}
      - {series: 'swarm_quorum_lost', values: 0x24 1x10 0x30}
      - {series: 'up{job="node", node="m1"}', values: 1 0x40 1x25}
    promql_expr_test:
      - {eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing", alertname!="Heartbeat"}[10m])', exp_samples: []}

  - name: a stopped stack and a healthy single manager
    interval: 1m
    input_series:
      - {series: 'swarm_service_replicas_running{stack="shop", service="shop_web"}', values: 0x10}
      - {series: 'swarm_service_replicas_desired{stack="shop", service="shop_web"}', values: 0x10}
      - {series: 'swarm_managers', values: 1x10}
      - {series: 'swarm_managers_reachable', values: 1x10}
      - {series: 'swarm_quorum_margin', values: 0x10}
    promql_expr_test:
      - {eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing", alertname!="Heartbeat"}[10m])', exp_samples: []}
