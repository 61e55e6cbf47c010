---
rule_files: [../../stacks/monitoring/watchdog/rules.yml]
evaluation_interval: 10s
tests:
  - name: a dead node raises one alert
    interval: 1m
    input_series:
      - {series: 'up{job="prometheus",node="m3",state="ready"}', values: 1 0 stale}
      - {series: 'up{job="prometheus",node="m3",state="down"}', values: _ _ 0x10}
      - {series: 'up{job="alertmanager",node="m3",state="down"}', values: _ _ 0x10}
    promql_expr_test:
      - expr: &firing count by (alertname, node) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples: [{labels: '{alertname="NodeDown",node="m3"}', value: 1}]

  - name: a restart raises no alert, and a lasting failure does
    interval: 1m
    input_series:
      - {series: 'up{job="prometheus",node="m3",state="ready"}', values: 1x10}
      - {series: 'up{job="alertmanager",node="m3",state="ready"}', values: 0x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 6m, exp_samples: [{labels: '{alertname="MonitoringDown",node="m3"}', value: 1}]}

  - name: the stale entry of a reinstalled node raises no alert
    interval: 1m
    input_series:
      - {series: 'up{job="prometheus",node="m3",state="down"}', values: 1x10}
      - {series: 'up{job="prometheus",node="m3",state="ready"}', values: 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
