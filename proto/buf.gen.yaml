# scripts/gen.ts adds the JSON methods of the definitions that need them.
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
      - outputJsonMethods=false
      - removeEnumPrefix=false
      - unrecognizedEnum=true
      - annotateFilesWithVersion=false
