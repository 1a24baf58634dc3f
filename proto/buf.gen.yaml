# The complete code, as `npm run pack` publishes it. scripts/gen.ts leaves out the JSON methods that SignalDB doesn't call.
version: v2
clean: true
inputs:
  - directory: .
  - directory: binary
plugins:
  - local: ../node_modules/.bin/protoc-gen-ts_proto
    out: gen
    strategy: all
    opt:
      - esModuleInterop=true
      - importSuffix=.ts
      - enumsAsLiterals=true
      - outputServices=grpc-js
      - outputClientImpl=false
      - env=node
      - forceLong=bigint
      - useOptionals=none
      - useDate=false
      - oneof=unions-value
      - useExactTypes=false
      - outputJsonMethods=true
      - removeEnumPrefix=false
      - unrecognizedEnum=true
      - annotateFilesWithVersion=false
