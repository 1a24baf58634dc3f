// How many of a request's bytes belong to each namespace, and a metric of that.
import { type RequestSeries, readScopes } from '@signaldb/otlp-rows';
import type { Metrics } from '@signaldb/runtime';
import type { SignalName } from '@signaldb/tables';
import { ByteSampler } from './byte-sampler.ts';

const sampleStepBytes = 4 << 20;
/** Beyond this many, the series that was counted least recently is removed. */
const seriesMax = 200;

/** Divides the bytes of a request among its namespaces, by the size of their entries. The largest is first. */
export function bytesByNamespace({ namespaces }: RequestSeries, bytes: number): [namespace: string, bytes: number][] {
  const distinct = [...new Set(namespaces)].sort((a, b) => b.bytes - a.bytes);
  const sum = distinct.reduce((total, each) => total + each.bytes, 0);
  return distinct.map((each) => [each.name, Math.round((bytes * each.bytes) / sum)]);
}

/** Returns a function that counts a stored request. It reads only a sample, and needs no file of limits. */
export function namespaceCounter(metrics: Metrics): (tenant: string, signal: SignalName, payload: Uint8Array) => void {
  const counter = metrics.counter({
    name: 'signaldb_acceptor_namespace_bytes_total',
    help: 'Uncompressed bytes of the stored logs and traces of a Kubernetes namespace, estimated from a sample',
    labels: ['tenant', 'signal', 'source_namespace'],
  });
  const sampler = new ByteSampler();
  const shown = new Map<string, Record<string, string>>();
  return (tenant, signal, payload) => {
    const weight = signal === 'metrics' ? 0 : sampler.weigh(payload.length, sampleStepBytes);
    if (weight === 0) return;
    for (const [namespace, bytes] of bytesByNamespace(readScopes(payload), weight).slice(0, seriesMax / 4)) {
      if (namespace === '') continue;
      const key = `${tenant}/${signal}/${namespace}`;
      const labels = { tenant, signal, source_namespace: namespace };
      counter.inc(labels, bytes);
      shown.delete(key);
      shown.set(key, labels);
    }
    for (const [key, labels] of [...shown].slice(0, -seriesMax)) {
      shown.delete(key);
      counter.remove(labels);
    }
  };
}
