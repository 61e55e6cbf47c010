---
apiVersion: 1
datasources:
  - name: Prometheus
    uid: prometheus
    type: prometheus
    access: proxy
    url: http://monitoring_prometheus:9090
    isDefault: true
    basicAuth: true
    basicAuthUser: admin
    jsonData: {timeInterval: 15s}
    secureJsonData:
      basicAuthPassword: $__file{/run/secrets/prometheus_password}
