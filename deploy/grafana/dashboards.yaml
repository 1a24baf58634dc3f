# Grafana provisioning: loads the folder `dashboards` from the path below. Copy this file into provisioning/dashboards.
apiVersion: 1
providers:
  - name: SignalDB
    folder: SignalDB
    type: file
    options:
      path: /var/lib/grafana/dashboards/signaldb
