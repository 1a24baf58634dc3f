# Made-up ledgers in protobuf, converted to Arrow, into two tables and Parquet files:
#   npm run signaldb -- run --local examples/ledgers/pipeline.yaml
apiVersion: flowctl/v1
kind: Pipeline
metadata:
  name: ledgers
spec:
  description: Ledgers and token transfers, from protobuf to tables and Parquet files
  sources:
    - id: stellar-live-source
      command: [node, source.ts]
      output_event_types: [raw_ledger_service.RawLedger, token_transfer.TokenTransferEvent]
      config:
        ledgers: 1000
        replayable: true
  processors:
    - id: stellar-to-arrow-processor
      type: protobuf
      inputs: [stellar-live-source]
      config:
        proto_file: ledgers.proto
        arrow:
          input_format: protobuf
          output_format: arrow_ipc
          conversion_mode: native
          memory_optimization: true
          batch_size: 10000
          schema_evolution: strict
        schema_mapping:
          raw_ledger_service.RawLedger: arrow_data.StellarLedgerBatch
          token_transfer.TokenTransferEvent: arrow_data.TTPEventBatch
        performance:
          parallel_conversion: true
          batch_accumulation_timeout: 100ms
  sinks:
    - id: ledgers
      type: table
      inputs: [stellar-to-arrow-processor]
      input_event_types: [arrow_data.StellarLedgerBatch]
      config: { table: ledgers }
    - id: transfers
      type: table
      inputs: [stellar-to-arrow-processor]
      input_event_types: [arrow_data.TTPEventBatch]
      config: { table: token_transfers }
    - id: files
      type: parquet
      inputs: [stellar-to-arrow-processor]
      config:
        path: output
        arrow: { format: parquet, compression: zstd }
