---
apiVersion: 1
providers:
  - name: files
    type: file
    options:
      path: /etc/grafana/dashboards
      foldersFromFilesStructure: true
