/** A node of the cluster, which runs in its own Linux namespaces. machine/inside.sh sets its host name and address. */
export interface Node {
  readonly number: number;
  readonly name: string;
  readonly address: string;
  readonly pods: string;
}

/** The first one also has the control plane. */
export const nodes: readonly Node[] = [1, 2].map((number) => ({
  number,
  name: `signaldb-node-${number}`,
  address: `198.18.0.${number}`,
  pods: `198.18.${128 + number}.0/24`,
}));

/** The addresses in the cluster's network. They are from a range that is reserved for tests (RFC 2544). */
export const addresses = {
  controlPlane: nodes[0]!.address,
  dns: nodes[0]!.address,
  /** Of all nodes. */
  pods: '198.18.128.0/17',
  services: '198.19.0.0/24',
  /** Where the ingress controller listens. */
  ingress: `${nodes[0]!.address}:8000`,
  /** Where it listens for clients of Gateways. */
  gateway: `${nodes[0]!.address}:8001`,
} as const;

/** An object store beside the cluster, which a drain doesn't stop. It has the bucket `signaldb`. */
export const externalStore = {
  address: `${nodes[0]!.address}:9000`,
  accessKey: 'signaldb',
  secretKey: 'a-secret-of-this-test',
  /** The name of the Secret with the keys, in the namespace of a release. */
  secret: 'external-store',
} as const;

/** Names that lead to the ingress controller, by their names in the chart's values `ingress.hosts` and `gateway.hosts`. */
export const routedHosts = {
  tempo: 'tempo.signaldb.test',
  otlpHttp: 'otlp.signaldb.test',
  otlpGrpc: 'otlp-grpc.signaldb.test',
  flightSql: 'sql.signaldb.test',
} as const;

/** The name of the Gateway to which the chart's routes belong. */
export const gatewayName = 'entrance';
