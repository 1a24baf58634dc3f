# One pod and one volume, for a development cluster or a few thousand spans a second.
mode: single
# Nothing expires until you set this. The tables have about half of the volume.
# retention: 7d+2GB
single:
  persistence: { size: 20Gi }
  resources: { requests: { cpu: 250m, memory: 1Gi }, limits: { memory: 3Gi } }
