// The log lines of a Kubernetes cluster, in the requests that the chart's Collectors send. Each of 4,000 pods has two
// containers. Their volumes follow Zipf's law: ten containers write two fifths of all lines, and the median one writes 90
// lines an hour. A quarter of the pods are replaced in an hour.
import { createHash } from 'node:crypto';
import { WireWriter } from '@signaldb/otlp';
import { writeAttribute, writeText, writeTime } from '../../kit/wire.ts';
import { bodyOf, type LineFormat, levelOf } from '../../logs/lines.ts';
import { createRandom } from '../../shop/random.ts';
import { Cluster, intervalMs, type PodNames, podsPerJob } from '../cluster.ts';

export const linesPerSecond = 5000;
export const cluster = new Cluster(4000);
/** One line in 200 seconds has this word. */
export const rareWord = 'quarantined';
/** The file receiver polls each second, and passes on at most this many lines at a time. Nothing batches them further. */
const linesPerRequest = 100;

const containerNames = ['app', 'proxy'] as const;
const formats: readonly LineFormat[] = ['json', 'logfmt', 'access'];

/** The containers with one name in the pods of one deployment. */
export interface Workload {
  readonly firstSlot: number;
  readonly container: string;
  readonly format: LineFormat;
}

const workloadCount = (cluster.pods / podsPerJob) * containerNames.length;

/** The loudest one comes first. */
export const workloads: readonly Workload[] = Array.from({ length: workloadCount }, (_, rank) => {
  // A prime stride visits each workload.
  const number = (rank * 331 + 2) % workloadCount;
  const container = containerNames[number % 2]!;
  return { firstSlot: (number >> 1) * podsPerJob, container, format: formats[rank % formats.length]! };
});

const sums: number[] = [];
for (let rank = 0; rank < workloadCount; rank++) sums.push((sums.at(-1) ?? 0) + (rank + 1) ** -1.5);

function workloadAt(share: number): Workload {
  const sum = share * sums.at(-1)!;
  return workloads[sums.findIndex((own) => own >= sum)]!;
}

export interface Line {
  readonly timeNs: bigint;
  readonly body: string;
  readonly isError: boolean;
  readonly container: Container;
}

interface Container {
  readonly namespace: string;
  readonly job: string;
  readonly node: string;
  /** Its encoded Resource. */
  readonly resource: Uint8Array;
}

export function containerOf({ namespace, job, pod, node }: Omit<PodNames, 'replicaSet'>, name: string): Container {
  const digest = createHash('md5').update(pod).digest('hex');
  const wire = new WireWriter(512);
  for (const [key, value] of Object.entries({
    'k8s.container.name': name,
    'k8s.namespace.name': namespace,
    'k8s.pod.name': pod,
    'k8s.container.restart_count': '0',
    'k8s.pod.uid': digest.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    'k8s.deployment.name': job,
    'service.name': job,
    'k8s.node.name': node,
    'k8s.cluster.name': 'production',
  }))
    writeAttribute(wire, 1, key, value);
  return { namespace, job, node, resource: wire.written };
}

/** Yields the lines of each second from a Unix time on, for some evenly spaced nodes. No two lines have the same time. */
export function* linesBySecond(start: number, seconds: number, nodes = cluster.nodes): Generator<Line[]> {
  const chosen = new Set(Array.from({ length: nodes }, (_, i) => Math.floor((i * cluster.nodes) / nodes)));
  const generations = new Uint32Array(cluster.pods);
  const containers = new Map<string, Container>();
  for (let second = 0; second < seconds; second++) {
    const round = (1000 * second) / intervalMs;
    if (Number.isInteger(round)) for (const slot of cluster.replacedIn(round)) generations[slot]!++;
    const random = createRandom(Math.imul(second + 1, 0x9e3779b1));
    const startNs = BigInt(start + second) * 1_000_000_000n;
    yield Array.from({ length: linesPerSecond }, (_, i) => {
      const { firstSlot, container: name, format } = workloadAt(random.next());
      const slot = firstSlot + random.between(0, podsPerJob - 1);
      if (!chosen.has(slot % cluster.nodes)) return undefined;
      const key = `${slot} ${generations[slot]} ${name}`;
      if (!containers.has(key)) containers.set(key, containerOf(cluster.namesOf(slot, generations[slot]!), name));
      const container = containers.get(key)!;
      const offsetNs = (i * 1e9) / linesPerSecond + random.between(1, 1e9 / linesPerSecond - 1);
      const level = levelOf(random.next());
      const body =
        second % 200 === 20 && i === second % linesPerSecond
          ? `the message was ${rareWord} after 5 attempts`
          : bodyOf(random, { name: container.job, format }, level, 1000 * (start + second) + offsetNs / 1e6);
      return { timeNs: startNs + BigInt(offsetNs), body, isError: level === 'ERROR', container };
    }).filter((line) => line !== undefined);
  }
}

/** Lines from files have no severity. The Collector observes them at the end of their second. */
export function encodeLines(lines: readonly Line[]): Uint8Array {
  const wire = new WireWriter(700 * lines.length);
  const polledNs = lines[0]!.timeNs - (lines[0]!.timeNs % 1_000_000_000n) + 1_000_000_000n;
  let read = 0;
  for (const [{ resource }, own] of Map.groupBy(lines, ({ container }) => container)) {
    const resourceLogs = wire.open(1);
    wire.bytes(1, resource);
    const scopeLogs = wire.open(2);
    for (const { timeNs, body, isError } of own) {
      const record = wire.open(2);
      writeTime(wire, 1, timeNs);
      const anyValue = wire.open(5);
      writeText(wire, 1, body);
      wire.close(anyValue);
      writeAttribute(wire, 6, 'log.iostream', isError ? 'stderr' : 'stdout');
      read += 2000 + (body.length % 16) * 131;
      writeTime(wire, 11, polledNs + BigInt(read));
      wire.close(record);
    }
    wire.close(scopeLogs);
    wire.close(resourceLogs);
  }
  return wire.written;
}

export type LineRequest = { readonly node: string; readonly rows: number; readonly body: Uint8Array };

/** The ExportLogsServiceRequests of all nodes for the lines of one second. */
export function* requestsOf(lines: readonly Line[]): Generator<LineRequest> {
  for (const [node, ofNode] of Map.groupBy(lines, ({ container }) => container.node)) {
    const byFile = [...Map.groupBy(ofNode, ({ container }) => container).values()].flat();
    for (let from = 0; from < byFile.length; from += linesPerRequest) {
      const some = byFile.slice(from, from + linesPerRequest);
      yield { node, rows: some.length, body: encodeLines(some) };
    }
  }
}
