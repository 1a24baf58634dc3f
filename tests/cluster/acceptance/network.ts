import { addresses, routedHosts } from '../kubernetes/addresses.ts';
import { runOutside } from './outside.ts';
import type { Release } from './release.ts';

/** The ports that everyone may reach, by their names in the chart. All others are for pods of the release. */
const openPorts = ['grpc-otlp', 'http-otlp', 'grpc-flight', 'http-tempo', 'grpc-sql'];

interface Endpoint {
  /** For example `signaldb-writer-headless grpc-writer`. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/** Fails unless a pod of another namespace reaches the open ports of all Services, and no other port. */
export async function checkNetworkPolicies(release: Release): Promise<void> {
  const { items } = JSON.parse(await release.kubectl('get', 'services', '--output', 'json')) as ServiceList;
  const endpoints = items.flatMap(({ metadata, spec }) =>
    spec.ports.map(({ name, port }) => ({
      name: `${metadata.name} ${name}`,
      host: `${metadata.name}.${release.namespace}.svc.cluster.local`,
      port,
    })),
  );
  const reached = JSON.parse(await runOutside(['node', '--eval', connectToAll, JSON.stringify(endpoints)])) as string[];
  const isOpen = ({ name }: Endpoint) => openPorts.includes(name.split(' ')[1]!);
  const wrong = endpoints.filter((endpoint) => isOpen(endpoint) !== reached.includes(endpoint.name));
  if (wrong.length === 0) return;
  const faults = wrong.map(
    (endpoint) => `${endpoint.name}: ${isOpen(endpoint) ? "can't be reached" : 'can be reached'}`,
  );
  throw new Error(`A pod of another namespace reaches the wrong ports:\n${faults.join('\n')}`);
}

interface ServiceList {
  readonly items: readonly {
    readonly metadata: { readonly name: string };
    readonly spec: { readonly ports: readonly { readonly name: string; readonly port: number }[] };
  }[];
}

/** Runs in the pod. Prints the names of the endpoints that accept a connection. */
const connectToAll = `
const { connect } = require('node:net');
const accepts = ({ host, port }) => new Promise((resolve) => {
  const socket = connect({ host, port, timeout: 5000 });
  const end = (result) => { socket.destroy(); resolve(result); };
  socket.on('connect', () => end(true)).on('timeout', () => end(false)).on('error', () => end(false));
});
const endpoints = JSON.parse(process.argv[1]);
Promise.all(endpoints.map(accepts)).then((answers) =>
  console.log(JSON.stringify(endpoints.filter((_, i) => answers[i]).map(({ name }) => name))));
`;

/** The URL of a host of the Ingresses. */
export const ingressUrl = (name: keyof typeof routedHosts, scheme = 'http'): string =>
  `${scheme}://${routedHosts[name]}:${addresses.ingress.split(':')[1]}`;

/** Runs `signaldb check` through the Ingresses, as a client outside of the cluster. It writes to the host `writeTo`. */
export async function checkIngress(release: Release, writeTo: 'otlpHttp' | 'tempo'): Promise<void> {
  const urls = [`--otlp-url=${ingressUrl(writeTo)}`, `--tempo-url=${ingressUrl('tempo')}`];
  const command = ['node', '/app/main.js', 'check', ...urls, `--flight-url=${ingressUrl('flightSql', 'grpc')}`];
  await runOutside(command, { SIGNALDB_TOKEN: await release.token(), SIGNALDB_DATA_DIR: '/tmp/data' });
}
