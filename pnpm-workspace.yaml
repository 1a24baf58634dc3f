packages:
  - proto
  - packages/*
  - packages/ingest/*
  - packages/storage/*
  - packages/query/*
  - packages/cluster/*
  - packages/pipelines/*
  - packages/platform/*
  - services/*
  - bench
  - tests/*
  - deploy/demo
  - examples/typescript
  - examples/components
  - examples/ledgers
  - examples/raft
  - examples/write-protocol
onlyBuiltDependencies:
  - '@bufbuild/buf'
  - esbuild
ignoredBuiltDependencies:
  - koffi
  - protobufjs
  - unrs-resolver
ignoreWorkspaceCycles: true
# @grafana/data brings a map library for one type, and its translations bring a linter.
overrides:
  '@grafana/data>ol': '-'
  '@grafana/i18n>@typescript-eslint/utils': '-'
