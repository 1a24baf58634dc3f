# The demo loads this file into the namespace "demo". To remove it: signaldb rules delete demo
groups:
  - name: shop
    interval: 10s
    query_offset: 10s
    rules:
      - alert: PaymentsFail
        expr: |
          ({ name = "payment/Charge" && status = error } | count_over_time() by (resource.service.name))
          / ({ name = "payment/Charge" } | count_over_time() by (resource.service.name)) > 0.1
        range: 5m
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the charges in {{ $labels.resource_service_name }} fail"
