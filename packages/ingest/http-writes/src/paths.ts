// The paths under which Prometheus, Mimir, Loki, VictoriaMetrics and OTLP servers take writes.
import { type SignalName, signalNames, signals } from '@signaldb/tables';

/** The main path of each signal of OTLP. */
export const signalsByPath: ReadonlyMap<string, SignalName> = new Map(
  signalNames.map((name) => [signals[name].service.httpPath, name]),
);

/** The main paths of the other protocols. */
export const pushPaths = {
  remoteWrite: '/api/v1/write',
  loki: '/loki/api/v1/push',
  /** Cortex takes remote write here, and Loki takes logs. */
  remoteWriteOrLoki: '/api/prom/push',
  sampleImport: '/api/v1/import',
} as const;

/** vmctl checks this path before an import. It needs no credentials. */
export const healthPath = '/health';

const aliases: readonly (readonly [alias: string, main: string])[] = [
  ...[...signalsByPath.keys(), ...Object.values(pushPaths)].map((path) => [path, path] as const),
  ...[...signalsByPath.keys()].map((path) => [`/otlp${path}`, path] as const),
  ['/api/v1/otlp/v1/metrics', signals.metrics.service.httpPath],
  ['/api/v1/push', pushPaths.remoteWrite],
];

/**
 * Each path that takes writes, with its main path. Grafana appends Prometheus' paths to the URL of its data source, which
 * ends with `/prometheus`.
 */
export const mainPaths: ReadonlyMap<string, string> = new Map([
  ...aliases,
  ...aliases
    .filter(([path]) => path.startsWith('/api/v1/'))
    .map(([path, main]) => [`/prometheus${path}`, main] as const),
]);

/** The main path of the protocol that a request's URL names. Undefined if the URL isn't that of a write. */
export function writePathOf(url = ''): string | undefined {
  // Some clients append a path to a URL that ends with a slash.
  return mainPaths.get(url) ?? mainPaths.get(url.split('?', 1)[0]!.replace(/\/{2,}/g, '/'));
}
