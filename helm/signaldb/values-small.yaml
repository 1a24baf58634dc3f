# One pod and one volume, for a development cluster or a few thousand spans a second.
mode: single
# Nothing expires until you set this. Give the tables 40 % of the volume.
# config: { writer: { retentionBytesMax: 8GiB } }
single:
  persistence: { size: 20Gi }
  resources: { requests: { cpu: 250m, memory: 1Gi }, limits: { memory: 3Gi } }
