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
allowBuilds:
  '@bufbuild/buf': true
  '@parcel/watcher': false
  esbuild: true
  koffi: false
  protobufjs: false
  unrs-resolver: false
# npx fetches the pinned pnpm, so pnpm needn't manage its own version in the lock file.
pmOnFail: ignore
# Versions are pinned, and may be newer than a day.
minimumReleaseAge: 0
updateNotifier: false
ignoreWorkspaceCycles: true
# @grafana/data brings a map library for one type, and its translations bring a linter.
overrides:
  '@grafana/data>ol': '-'
  '@grafana/i18n>@typescript-eslint/utils': '-'
