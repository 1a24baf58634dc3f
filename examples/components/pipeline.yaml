# A CSV file, a processor in Python, one in TypeScript, a table:
#   pip install pyarrow grpcio
#   npm run signaldb -- run --local examples/components/pipeline.yaml
apiVersion: flowctl/v1
kind: Pipeline
metadata:
  name: warm-rooms
spec:
  sources:
    - id: readings
      type: file
      config: { path: readings.csv }
  processors:
    - id: fahrenheit
      command: [python3, fahrenheit.py]
      inputs: [readings]
    - id: warm
      command: [node, warm.ts]
      inputs: [fahrenheit]
      config: { above: 70 }
  sinks:
    - id: store
      type: table
      inputs: [warm]
      config: { table: warm_rooms }
