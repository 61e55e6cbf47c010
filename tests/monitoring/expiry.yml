---
# promtool test rules tests/monitoring/expiry.yml
# These cases last for days, so they load no other rules.
rule_files: [../../stacks/monitoring/rules/expiry.yml]
evaluation_interval: 1m
tests:
  - name: the registry's certificate gets two months' notice
    interval: 5m
    input_series:
      - {series: 'swarm_registry_certificate_expiry_timestamp_seconds{registry="due"}', values: 5098560+0x5}
      - {series: 'swarm_registry_certificate_start_timestamp_seconds{registry="due"}', values: -66181440+0x5}
      - {series: 'swarm_registry_certificate_expiry_timestamp_seconds{registry="early"}', values: 5271360+0x5}
      - {series: 'swarm_registry_certificate_start_timestamp_seconds{registry="early"}', values: -66008640+0x5}
      - {series: 'swarm_registry_certificate_expiry_timestamp_seconds{registry="short"}', values: 3456960+0x5}
      - {series: 'swarm_registry_certificate_start_timestamp_seconds{registry="short"}', values: -4319040+0x5}
    alert_rule_test:
      - eval_time: 16m
        alertname: RegistryCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, registry: due}
            exp_annotations:
              summary: The certificate of the registry due expires in 59d 0h 0m 0s.
              command: monsterstack doctor

  - name: two of three CAs expire
    interval: 5m
    input_series:
      - {series: 'swarm_ca_expiry_timestamp_seconds', values: 5098560+0x5}
      - {series: 'swarm_registry_ca_expiry_timestamp_seconds{registry="due"}', values: 5098560+0x5}
      - {series: 'swarm_registry_ca_expiry_timestamp_seconds{registry="early"}', values: 5271360+0x5}
    alert_rule_test:
      - eval_time: 16m
        alertname: AuthorityExpiring
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: The CA of the swarm expires in 59d 0h 0m 0s.
              command: monsterstack doctor
          - exp_labels: {severity: warning, registry: due}
            exp_annotations:
              summary: The CA of due expires in 59d 0h 0m 0s.
              command: monsterstack doctor

  - name: only w2 is patched, and a scrape of w1 fails
    interval: 5m
    input_series:
      - {series: 'swarm_host_reboot_required{node="w1"}', values: 1x200 stale 1x100}
      - {series: 'swarm_host_reboot_required{node="w2"}', values: 1x200 0x100}
      - {series: 'swarm_host_security_updates{node="w1"}', values: 3x600}
      - {series: 'swarm_host_security_updates{node="w2"}', values: 3x300 0x300}
    alert_rule_test:
      - eval_time: 25h
        alertname: RebootRequired
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: w1 needs a reboot for its installed updates.
              command: monsterstack maintenance patch
      - eval_time: 24h
        alertname: SecurityUpdatesPending
      - eval_time: 49h
        alertname: SecurityUpdatesPending
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: w1 lacks 3 security updates.
              command: monsterstack maintenance patch

  - name: the timer of w1 has stopped
    interval: 5m
    input_series:
      - {series: 'swarm_host_checked_timestamp_seconds{node="w1"}', values: 0x100}
      - {series: 'swarm_host_checked_timestamp_seconds{node="w2"}', values: 0+300x100}
    alert_rule_test:
      - eval_time: 8h
        alertname: HostMetricsStale
        exp_alerts:
          - exp_labels: {severity: warning, node: w1}
            exp_annotations:
              summary: w1 no longer reports its pending patches and the registry's certificate.
              command: systemctl status swarm-metrics.timer swarm-metrics.service

  - name: support ended yesterday for one image, and ends today for another
    interval: 5m
    input_series:
      - {series: 'service:support_end:date{service="old", path="redis", tag="5"}', values: 19691231x20}
      - {series: 'service:support_end:date{service="new", path="redis", tag="6"}', values: 19700101x20}
    alert_rule_test:
      - eval_time: 65m
        alertname: ImageUnsupported
        exp_alerts:
          - exp_labels: {severity: warning, service: old, path: redis, tag: "5"}
            exp_annotations:
              summary: old runs redis:5, which gets no more security fixes.
              command: monsterstack doctor
