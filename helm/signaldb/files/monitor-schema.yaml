# The fields of the kinds that are scraped. One value of a wrong type would keep the allocator from listing any monitor,
# so Kubernetes checks the types. It keeps fields that aren't named here.
types:
  - &string { type: string }
  - &boolean { type: boolean }
  - &count { type: integer, minimum: 0 }
  - &strings { type: array, items: *string }
  - &labels { type: object, additionalProperties: *string }
  - &duration { type: string, pattern: "^(0|([0-9]+(ms|[smhdwy]))*)$" }
  - &key { type: object, properties: { name: *string, key: *string, optional: *boolean } }
  - &source { type: object, properties: { secret: *key, configMap: *key } }
  - &relabelings
    type: array
    items:
      type: object
      properties:
        action: { type: string, default: replace }
        sourceLabels: *strings
        separator: *string
        regex: *string
        modulus: *count
        targetLabel: *string
        replacement: *string

spec:
  type: object
  x-kubernetes-preserve-unknown-fields: true
  required: [selector]
  properties:
    selector: &selector
      type: object
      properties:
        matchLabels: *labels
        matchExpressions:
          type: array
          items: { type: object, properties: { key: *string, operator: *string, values: *strings } }
    namespaceSelector: &namespaces { type: object, properties: { any: *boolean, matchNames: *strings } }
    attachMetadata: { type: object, properties: { node: *boolean } }
    jobLabel: *string
    targetLabels: *strings
    podTargetLabels: *strings
    scrapeProtocols: *strings
    fallbackScrapeProtocol: *string
    scrapeClass: *string
    scrapeClassicHistograms: *boolean
    bodySizeLimit: *string
    sampleLimit: *count
    targetLimit: *count
    labelLimit: *count
    labelNameLengthLimit: *count
    labelValueLengthLimit: *count

endpoints:
  type: array
  items:
    type: object
    x-kubernetes-preserve-unknown-fields: true
    properties:
      port: *string
      targetPort: { x-kubernetes-int-or-string: true }
      path: *string
      scheme: *string
      params: { type: object, additionalProperties: *strings }
      interval: *duration
      scrapeTimeout: *duration
      honorLabels: *boolean
      honorTimestamps: *boolean
      trackTimestampsStaleness: *boolean
      followRedirects: *boolean
      enableHttp2: *boolean
      filterRunning: *boolean
      proxyUrl: *string
      relabelings: *relabelings
      metricRelabelings: *relabelings
      bearerTokenFile: *string
      bearerTokenSecret: *key
      authorization: { type: object, properties: { type: *string, credentials: *key } }
      basicAuth: { type: object, properties: { username: *key, password: *key } }
      tlsConfig:
        type: object
        x-kubernetes-preserve-unknown-fields: true
        properties:
          insecureSkipVerify: *boolean
          serverName: *string
          ca: *source
          cert: *source
          keySecret: *key
          caFile: *string
          certFile: *string
          keyFile: *string

# These kinds also get the fields of `spec` and of an endpoint.
Probe:
  jobName: *string
  module: *string
  prober:
    type: object
    x-kubernetes-preserve-unknown-fields: true
    properties: { url: *string, scheme: *string, proxyUrl: *string, path: { type: string, default: /probe } }
  targets:
    type: object
    properties:
      staticConfig: { type: object, properties: { static: *strings, labels: *labels, relabelingConfigs: *relabelings } }
      ingress: { type: object, properties: { selector: *selector, namespaceSelector: *namespaces, relabelingConfigs: *relabelings } }
probeParams: { type: array, items: { type: object, properties: { name: *string, values: *strings } } }

ScrapeConfig:
  jobName: *string
  metricsPath: *string
  scrapeInterval: *duration
  staticConfigs: { type: array, items: { type: object, properties: { targets: *strings, labels: *labels } } }
