version: v2
modules:
  - path: .
    excludes:
      - binary
      - gen
      - node_modules
