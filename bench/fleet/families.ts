// The metrics that cAdvisor, kube-state-metrics and an instrumented service expose, and how their values change.
export type Labels = Readonly<Record<string, string>>;

/** How a series changes from scrape to scrape. `size` is a constant's value, a gauge's mean, or a counter's step. */
export const Model = {
  constant: 0,
  /** Grows by one in about every `1 / size` scrapes. */
  slowCounter: 1,
  counter: 2,
  fractionalCounter: 3,
  /** A multiple of the page size that changes in every second scrape. */
  bytes: 4,
  /** A small integer that seldom changes. */
  level: 5,
  fractionalGauge: 6,
  /** 1, or 0 if the target is down. */
  up: 7,
  /** The first series of a histogram. It draws the number of observations, of which each bucket gets the share `size`. */
  firstBucket: 8,
  bucket: 9,
  sum: 10,
} as const;

export interface Family {
  readonly name: string;
  /** The labels of each series, with its name. */
  readonly series: readonly Labels[];
  /** The position of its first series in the catalog. */
  readonly first: number;
}

/** Families whose series share the labels of one object, such as a container. */
export interface Catalog {
  readonly families: readonly Family[];
  /** By series. */
  readonly models: Uint8Array;
  readonly sizes: Float64Array;
}

const bounds: readonly number[] = [0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 10];
export const routes: readonly string[] = [
  '/api/cart',
  '/api/checkout',
  '/api/products',
  '/api/products/:id',
  '/api/search',
  '/healthz',
];

/** Names with spaces between them, their model, the size of all points or of each, and the points. */
type Entry = readonly [names: string, model: number, size: number | readonly number[], points?: readonly Labels[]];

function catalogOf(prefix: string, entries: readonly Entry[]): Catalog {
  const families: Family[] = [];
  const changes: (readonly [model: number, size: number])[] = [];
  for (const [names, model, size, points = [{}]] of entries)
    for (const name of names.split(' ').map((suffix) => prefix + suffix)) {
      const isHistogram = model === Model.firstBucket;
      const series = points.flatMap((point) =>
        isHistogram ? histogramSeries(name, point) : { __name__: name, ...point },
      );
      families.push({ name, series, first: changes.length });
      for (const i of points.keys()) {
        const own = typeof size === 'number' ? size : size[i % size.length]!;
        changes.push(...(isHistogram ? histogramChanges(own) : [[model, own] as const]));
      }
    }
  return {
    families,
    models: Uint8Array.from(changes, ([model]) => model),
    sizes: Float64Array.from(changes, ([, size]) => size),
  };
}

function histogramSeries(name: string, point: Labels): Labels[] {
  const texts = [...bounds.map((bound) => (Number.isInteger(bound) ? bound.toFixed(1) : String(bound))), '+Inf'];
  return [
    ...texts.map((le) => ({ __name__: `${name}_bucket`, ...point, le })),
    { __name__: `${name}_count`, ...point },
    { __name__: `${name}_sum`, ...point },
  ];
}

/** Durations have a log-logistic distribution. */
function histogramChanges(medianSeconds: number): (readonly [number, number])[] {
  const shares = [...bounds.map((bound) => 1 / (1 + (medianSeconds / bound) ** 2)), 1, 1];
  return [
    ...shares.map((share, i) => [i === 0 ? Model.firstBucket : Model.bucket, share] as const),
    [Model.sum, 1.5 * medianSeconds],
  ];
}

/** Each of the points with each of the values, which have spaces between them. */
const by = (label: string, values: string, points: readonly Labels[] = [{}]): Labels[] =>
  points.flatMap((point) => values.split(' ').map((value) => ({ ...point, [label]: value })));

const disks = by('device', '/dev/nvme0n1 /dev/nvme1n1');
const eth0 = by('interface', 'eth0');
const conditions = by('condition', 'true false unknown');
const resources = [
  { resource: 'cpu', unit: 'core' },
  { resource: 'memory', unit: 'byte' },
];
const byRoute = routes.map((route) => ({ route, method: route === '/api/checkout' ? 'POST' : 'GET' }));

export const catalogs = {
  container: catalogOf('container_', [
    ['cpu_usage_seconds_total', Model.fractionalCounter, 4, by('cpu', 'total')],
    ['cpu_user_seconds_total cpu_system_seconds_total', Model.fractionalCounter, 2],
    ['cpu_cfs_periods_total', Model.counter, 200],
    ['cpu_cfs_throttled_periods_total cpu_cfs_throttled_seconds_total', Model.slowCounter, 0.3],
    ['memory_working_set_bytes memory_rss memory_usage_bytes', Model.bytes, 3e8],
    ['memory_cache memory_kernel_usage', Model.bytes, 4e6],
    ['memory_max_usage_bytes spec_memory_limit_bytes', Model.constant, 2 ** 30],
    ['memory_swap memory_failcnt oom_events_total', Model.constant, 0],
    [
      'memory_failures_total',
      Model.counter,
      [900, 900, 0, 0],
      by('scope', 'container hierarchy', by('failure_type', 'pgfault pgmajfault')),
    ],
    ['fs_reads_total fs_writes_total', Model.slowCounter, [0.2, 0], disks],
    ['fs_reads_bytes_total fs_writes_bytes_total', Model.counter, [50_000, 0], disks],
    [
      'blkio_device_usage_total',
      Model.counter,
      [0, 50_000],
      by('operation', 'Read Write', [{ ...disks[0], major: '259', minor: '0' }]),
    ],
    ['processes threads sockets file_descriptors', Model.level, 20],
    ['spec_cpu_period spec_cpu_quota spec_cpu_shares', Model.constant, 100_000],
    ['start_time_seconds', Model.constant, 1_790_000_000],
    ['last_seen', Model.counter, 30],
  ]),
  sandbox: catalogOf('container_network_', [
    ['receive_bytes_total transmit_bytes_total', Model.counter, 2e6, eth0],
    ['receive_packets_total transmit_packets_total', Model.counter, 3000, eth0],
    ['receive_errors_total transmit_errors_total', Model.constant, 0, eth0],
    ['receive_packets_dropped_total transmit_packets_dropped_total', Model.slowCounter, 0.01, eth0],
  ]),
  podInfo: catalogOf('kube_pod_', [['info', Model.constant, 1]]),
  podOwner: catalogOf('kube_pod_', [['owner', Model.constant, 1]]),
  podStatus: catalogOf('kube_pod_', [
    ['created start_time', Model.constant, 1_790_000_000],
    ['status_phase', Model.constant, [1, 0, 0, 0, 0], by('phase', 'Running Pending Succeeded Failed Unknown')],
    ['status_ready status_scheduled', Model.constant, [1, 0, 0], conditions],
    ['status_qos_class', Model.constant, [1, 0, 0], by('qos_class', 'Burstable BestEffort Guaranteed')],
  ]),
  containerInfo: catalogOf('kube_pod_container_', [['info', Model.constant, 1]]),
  containerStatus: catalogOf('kube_pod_container_status_', [
    ['restarts_total', Model.slowCounter, 0.002],
    ['ready running', Model.constant, 1],
    ['waiting terminated', Model.constant, 0],
  ]),
  containerResources: catalogOf('kube_pod_container_resource_', [
    ['requests', Model.constant, [0.25, 2 ** 29], resources],
    ['limits', Model.constant, [1, 2 ** 30], resources],
  ]),
  service: catalogOf('', [
    ['http_request_duration_seconds', Model.firstBucket, [0.02, 0.3, 0.05, 0.03, 0.12, 0.002], byRoute],
    ['http_requests_total', Model.counter, [300, 4, 1], by('code', '200 404 500', byRoute)],
    ['process_cpu_seconds_total', Model.fractionalCounter, 4],
    ['process_resident_memory_bytes go_memstats_heap_alloc_bytes', Model.bytes, 2e8],
    ['process_open_fds go_goroutines', Model.level, 80],
    ['go_gc_cycles_total', Model.slowCounter, 0.5],
    ['db_pool_connections', Model.level, 10, by('state', 'idle used')],
    ['cache_hit_ratio', Model.fractionalGauge, 0.4],
    ['scrape_duration_seconds', Model.fractionalGauge, 0.01],
    ['scrape_samples_scraped', Model.constant, 123],
    ['up', Model.up, 1],
  ]),
  node: catalogOf('kube_node_', [
    ['info', Model.constant, 1],
    ['status_allocatable', Model.constant, [16, 2 ** 36], resources],
  ]),
  target: catalogOf('', [
    ['scrape_duration_seconds', Model.fractionalGauge, 0.2],
    ['up', Model.up, 1],
  ]),
} as const satisfies Record<string, Catalog>;
