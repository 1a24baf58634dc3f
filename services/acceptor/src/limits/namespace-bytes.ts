// How many of a request's bytes belong to each namespace, and a metric of that.
import type { RequestSeries } from '@signaldb/otlp-rows';
import type { Metrics } from '@signaldb/runtime';

type CounterLabels = Record<'tenant' | 'signal' | 'source_namespace', string>;

/** Beyond this many, the series that was counted least recently is removed. */
const seriesMax = 200;

/** Divides the bytes of a request among its namespaces, by the size of their entries. The largest is first. */
export function bytesByNamespace({ namespaces }: RequestSeries, bytes: number): [namespace: string, bytes: number][] {
  const distinct = [...new Set(namespaces)].sort((a, b) => b.bytes - a.bytes);
  const sum = distinct.reduce((total, each) => total + each.bytes, 0);
  return distinct.map((each) => [each.name, Math.round((bytes * each.bytes) / sum)]);
}

/** Returns a function that counts stored bytes. */
export function namespaceCounter(metrics: Metrics): (labels: CounterLabels, bytes: number) => void {
  const counter = metrics.counter({
    name: 'signaldb_acceptor_namespace_bytes_total',
    help: 'Uncompressed bytes of the stored logs and traces of a Kubernetes namespace, estimated from a sample',
    labels: ['tenant', 'signal', 'source_namespace'],
  });
  const shown = new Map<string, CounterLabels>();
  return (labels, bytes) => {
    if (labels.source_namespace === '') return;
    const key = `${labels.tenant}/${labels.signal}/${labels.source_namespace}`;
    counter.inc(labels, Math.round(bytes));
    shown.delete(key);
    shown.set(key, labels);
    if (shown.size <= seriesMax) return;
    const [oldestKey, oldest] = shown.entries().next().value!;
    shown.delete(oldestKey);
    counter.remove(oldest);
  };
}
