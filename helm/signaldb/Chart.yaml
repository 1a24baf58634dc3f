apiVersion: v2
name: signaldb
description: Observability database on Apache Arrow. OTLP in, Grafana (Tempo API), Arrow Flight SQL and Iceberg out.
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.29.0-0"
keywords: [observability, opentelemetry, traces, logs, metrics, iceberg, arrow]
