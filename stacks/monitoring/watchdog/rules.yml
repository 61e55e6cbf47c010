---
# The watchdog's alerts. tests/monitoring/watchdog.yml has their cases.
groups:
  - name: watchdog
    rules:
      - alert: NodeDown
        expr: max by (node) (up{state="down"}) == 0
        for: 10s
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.node }} is down. It runs Prometheus, so no other alert is sent until it is back.
          command: monsterstack doctor

      # This also fires if the node's failure costs the quorum, because no manager then reports the node as down.
      - alert: MonitoringDown
        expr: min by (node) (up{state!="down"}) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus or Alertmanager on {{ $labels.node }} does not respond, so no other alert is sent.
          command: monsterstack doctor
