apiVersion: 1
providers:
  - name: Leveret
    type: file
    options:
      path: /etc/grafana/dashboards
