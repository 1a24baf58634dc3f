import { images } from '../images/images.ts';
import { externalStore, gatewayName, routedHosts } from '../kubernetes/addresses.ts';

/** What is done to the pods under load. */
export const trials = [
  'pods',
  'nodes',
  'volume',
  'control-plane',
  'store',
  'setting',
  'upgrade',
  'scale',
  'rollback',
  'pipeline',
] as const;
export type Trial = (typeof trials)[number];

/** A way to install the chart, with small resource requests. */
export interface Mode {
  readonly trials: readonly Trial[];
  /** Whether it has Ingresses and routes for a Gateway. */
  readonly hasRoutes?: boolean;
  /** Whether older charts take these values too, so that an upgrade from one can be tried. */
  readonly fitsOlder?: boolean;
  /** The object store: in a pod of the release, or beside the cluster. */
  readonly store?: 'minio' | 'seaweedfs' | 'external';
  /** Whether the run fails if a query fails or a sender gives up during a trial. */
  readonly allowsNoFailure?: boolean;
  /** Default: 200. */
  readonly spansPerSecond?: number;
  /** Command-line flags of Helm. */
  readonly values: readonly string[];
  readonly controlPlanePod: string;
  /** How many instances of each service `signaldb status` has to show. */
  readonly services: Readonly<Record<string, number>>;
  /** Pods that are deleted one after another, each with the workload that replaces it. */
  readonly pods: readonly { readonly pod: string; readonly workload: string }[];
  /** Changes of values under load, one after the other. */
  readonly changes: readonly Change[];
  /** A pod that is deleted together with its volume, and the claim of that volume. Other pods have copies of its data. */
  readonly lost?: { readonly pod: string; readonly claim: string };
  /** The control plane, if it has pods of its own. */
  readonly controlPlane?: { readonly workload: string; readonly replicas: number };
  readonly tls: boolean;
}

interface Change {
  readonly what: string;
  /** Added to the values, as for `helm upgrade --set`. */
  readonly set: string;
  /** How the services change that `signaldb status` has to show. */
  readonly services?: Readonly<Record<string, number>>;
}

/** The nodes have little memory and CPU, which all pods share. */
const smallRequests = ['acceptor', 'writer', 'querier', 'router', 'flowctl', 'single', 'minio'].flatMap((component) => [
  '--set',
  `${component}.resources.requests.cpu=10m,${component}.resources.requests.memory=128Mi`,
]);

/** Ingresses, and routes of a Gateway, both with the same hosts. */
const routes = [
  ...['--set', 'ingress.enabled=true,ingress.className=nginx'],
  ...['--set', `gateway.enabled=true,gateway.parentRefs[0].name=${gatewayName}`],
  ...Object.entries(routedHosts).flatMap(([name, host]) => [
    '--set',
    `ingress.hosts.${name}=${host},gateway.hosts.${name}=${host}`,
  ]),
];

const seaweedfs = [
  '--set',
  `seaweedfs.enabled=true,seaweedfs.image=${images.seaweedfs},seaweedfs.resources.requests.cpu=10m`,
];

const tlsWithRoutes = [
  ...['--set', `tls.enabled=true,tls.extraNames={${Object.values(routedHosts)}}`],
  // Traefik 3.7 connects to the Services of GRPCRoutes without TLS.
  ...['--set', 'gateway.grpcRoutes=false'],
  ...routes,
];

const pod = (component: string, workload = `statefulset/signaldb-${component}`) => ({
  pod: `app.kubernetes.io/component=${component}`,
  workload,
});

export const modes: Readonly<Record<string, Mode>> = {
  single: {
    trials: ['pods', 'nodes', 'upgrade'],
    hasRoutes: true,
    fitsOlder: true,
    values: ['--set', 'mode=single', ...smallRequests, ...routes],
    controlPlanePod: 'signaldb-0',
    services: { acceptor: 1, querier: 1, router: 1, runner: 1, writer: 1 },
    pods: [pod('single', 'statefulset/signaldb')],
    changes: [],
    tls: false,
  },
  'single-s3': {
    trials: ['store', 'pipeline'],
    store: 'seaweedfs',
    values: ['--set', 'mode=single', ...seaweedfs, ...smallRequests],
    controlPlanePod: 'signaldb-0',
    services: { acceptor: 1, querier: 1, router: 1, runner: 1, writer: 1 },
    pods: [],
    changes: [],
    tls: false,
  },
  // The chart's default numbers of pods.
  distributed: {
    trials: ['pods', 'nodes', 'volume', 'control-plane', 'store', 'setting', 'upgrade', 'scale', 'pipeline'],
    hasRoutes: true,
    fitsOlder: true,
    store: 'minio',
    values: [...['--set', `minio.enabled=true,minio.image=${images.minio}`], ...tlsWithRoutes, ...smallRequests],
    controlPlanePod: 'signaldb-flowctl-0',
    services: { acceptor: 2, querier: 2, router: 2, runner: 1, writer: 2 },
    pods: [
      pod('acceptor'),
      pod('writer'),
      pod('querier'),
      pod('router', 'deployment/signaldb-router'),
      pod('flowctl'),
      pod('minio'),
    ],
    changes: [
      { what: 'acceptors scale out from 2 to 4', set: 'acceptor.replicas=4', services: { acceptor: 4 } },
      { what: 'acceptors scale in from 4 to 1', set: 'acceptor.replicas=1', services: { acceptor: 1 } },
      {
        what: 'an autoscaler adds an acceptor, as the load is more than what one has requested',
        set: 'acceptor.autoscaling.enabled=true,acceptor.autoscaling.minReplicas=1,acceptor.autoscaling.maxReplicas=2',
        services: { acceptor: 2 },
      },
    ],
    lost: { pod: 'signaldb-acceptor-1', claim: 'data-signaldb-acceptor-1' },
    controlPlane: { workload: 'statefulset/signaldb-flowctl', replicas: 1 },
    tls: true,
  },
  // Three nodes of the control plane, and acceptors with an autoscaler.
  replicated: {
    trials: ['pods', 'rollback'],
    store: 'seaweedfs',
    values: [
      ...['--set', 'flowctl.replicas=3,writer.replicas=1,querier.replicas=1,router.replicas=1,tls.enabled=true'],
      // With equal bounds, the number of pods doesn't depend on the load.
      ...['--set', 'acceptor.autoscaling.enabled=true'],
      ...['--set', 'acceptor.autoscaling.minReplicas=3,acceptor.autoscaling.maxReplicas=3'],
      ...seaweedfs,
      ...smallRequests,
    ],
    controlPlanePod: 'signaldb-flowctl-0',
    services: { acceptor: 3, querier: 1, router: 1, runner: 1, writer: 1 },
    pods: [pod('flowctl')],
    changes: [],
    tls: true,
  },
  // Two pods of each service and three of the control plane. Clients must not notice a planned change.
  redundant: {
    trials: ['nodes', 'upgrade'],
    hasRoutes: true,
    allowsNoFailure: true,
    // A higher rate overloads two cores while the 13 pods restart, and queries then fail for lack of CPU time.
    spansPerSecond: 50,
    store: 'external',
    values: [
      ...['--set', 'flowctl.replicas=3,runner.replicas=2'],
      ...['--set', `store.url=s3://signaldb,store.endpoint=http://${externalStore.address}`],
      ...['--set', `store.existingSecret=${externalStore.secret}`],
      ...tlsWithRoutes,
      ...smallRequests,
      // Requests are also CPU weights, so no pod starves while others start. All pods have to fit on one node.
      ...Object.entries({ querier: 180, writer: 150, flowctl: 150, acceptor: 120, router: 110, runner: 20 }).flatMap(
        ([component, cpu]) => ['--set', `${component}.resources.requests.cpu=${cpu}m`],
      ),
    ],
    controlPlanePod: 'signaldb-flowctl-0',
    services: { acceptor: 2, querier: 2, router: 2, runner: 2, writer: 2 },
    pods: [
      ...['acceptor', 'writer', 'querier', 'runner', 'flowctl'].map((component) => pod(component)),
      pod('router', 'deployment/signaldb-router'),
    ],
    changes: [],
    tls: true,
  },
};

/** The values of `--mode`. */
export const modeNames = ['collect', 'switch', 'small-volume', 'skaffold', ...Object.keys(modes)];
