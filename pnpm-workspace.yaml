packages:
  - proto
  - packages/*
  - services/*
  - bench
  - tests/*
  - deploy/demo
  - examples/typescript
  - examples/raft
  - examples/write-protocol
onlyBuiltDependencies:
  - '@bufbuild/buf'
  - esbuild
  - node
ignoredBuiltDependencies:
  - koffi
  - protobufjs
  - unrs-resolver
ignoreWorkspaceCycles: true
