---
# docker-stack.yml says what runs, and .env lists the values that an inventory can set with monitoring_env.
stack_definition:
  settings: {port: 0}  # no page for smoke tests: everything needs a login
  strict_env: true
  # A stack that runs an earlier default keeps it until rolling_update.yml runs with -e pull=true.
  profiles: "{{ ([] if stack_env.GRAFANA == 'false' else ['grafana'])
    + {'true': ['watchdog'], 'false': []}[stack_env.WATCHDOG] | mandatory('Set WATCHDOG in monitoring_env to true or false.') }}"
  # The programs validate their new configuration before a running service changes.
  before: "{{ ['check-rules', 'check-receivers'] + ([] if stack_env.GRAFANA == 'false' else ['check-dashboards']) }}"
  # Prometheus scrapes the services of other stacks in this network.
  shared_networks: [monitoring]

  config_folders:
    - {folder: rules, endings: [.yml], services: [prometheus, check-rules], target: /etc/prometheus/rules/swarm}
    - folder: "{{ stack_env.RULES_DIR and stack_env.RULES_DIR | expanduser | realpath }}"
      endings: [.yml, .yaml]
      services: [prometheus, check-rules]
      target: /etc/prometheus/rules/custom
    - {folder: dashboards, endings: [.json], services: [grafana, check-dashboards], target: /etc/grafana/dashboards/Swarm}
    - folder: "{{ stack_env.DASHBOARDS_DIR and stack_env.DASHBOARDS_DIR | expanduser | realpath }}"
      endings: [.json]
      services: [grafana, check-dashboards]
      target: /etc/grafana/dashboards/Custom
    # Only in a cluster that has the bundled stack postgres.
    - folder: &postgres "{{ 'postgres' if (groups['managers'] + groups['workers'] | default([]))
        | map('extract', hostvars, ['node_labels', 'postgres']) | select('defined') | list
        and 'postgres' in stacks | default([]) + stacks | default([]) | map(attribute='name', default='') else '' }}"
      endings: [.yml]
      services: [prometheus, check-rules]
      target: /etc/prometheus/rules/swarm
    - {folder: *postgres, endings: [.json], services: [grafana, check-dashboards], target: /etc/grafana/dashboards/Swarm}
    - {folder: watchdog, endings: [.yml], services: [watchdog], target: /etc/prometheus}

  secrets:
    prometheus_password: "{{ lookup('monsterstack.swarm.credential', 'prometheus_password', folder=credentials_folder) }}"
    # Grafana reads it at its first start only.
    grafana_password: "{{ lookup('monsterstack.swarm.credential', 'grafana_password', folder=credentials_folder) }}"
  derived_secrets:
    # The login of Prometheus and Alertmanager.
    web: |
      basic_auth_users:
        {{ 'admin' | monsterstack.swarm.htpasswd(secret.prometheus_password, seed=secret.prometheus_password) | replace(':', ': ') }}
    # A secret, because receivers have tokens and passwords.
    # Prometheus repeats a resolved alert for 15 minutes, and Alertmanager then sends its whole group again. So each node
    # gets its own group. That comes with the watchdog, because a changed secret restarts an existing Alertmanager.
    alertmanager: |
      templates: [/etc/alertmanager/messages.tmpl]
      route:
        receiver: team
        group_by: [alertname]
        group_wait: 5s
        group_interval: 30s
        repeat_interval: 4h
        routes:
          - {matchers: [alertname = Heartbeat], receiver: heartbeat, repeat_interval: 50s}
      {% if stack_env.WATCHDOG == 'true' %}
          - {matchers: [alertname = NodeDown], group_by: [alertname, node]}
      {% endif %}
      inhibit_rules:
        - {source_matchers: [alertname = NodeDown], target_matchers: [severity = warning], equal: [node]}
      receivers:
        - name: team
          <<: {{ monitoring_receivers | default({}, true) | to_json }}
        - name: heartbeat
          webhook_configs: {{ ([{'url': monitoring_heartbeat, 'send_resolved': false}] if monitoring_heartbeat | default('') else []) | to_json }}

  # A worker if there is one: alerts about the managers must not depend on a manager.
  pins:
    monitoring.data: "{{ groups['workers'] | default(groups['managers'], true) }}"
  backup: "{{ [] if stack_env.GRAFANA == 'false' else [{'name': 'grafana', 'service': 'grafana'}] }}"

  public_ports: {grafana: [], prometheus: [], alertmanager: []}  # a login needs HTTPS
  routes:
    - {host: "grafana.{{ stack_env.DOMAIN }}", service: grafana, port: 3000, edge_only: true}
    - {host: "prometheus.{{ stack_env.DOMAIN }}", service: prometheus, port: 9090, edge_only: true}
    - {host: "alertmanager.{{ stack_env.DOMAIN }}", service: alertmanager, port: 9093, edge_only: true}
  links:
    - {name: Grafana, service: grafana, user: admin, secret: grafana_password}
    - {name: Prometheus, service: prometheus, user: admin, secret: prometheus_password}
    - {name: Alertmanager, service: alertmanager, user: admin, secret: prometheus_password}
