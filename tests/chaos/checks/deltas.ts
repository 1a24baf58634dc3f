// A repeated sample is merged with the first one when it is read, but a repeated delta would be added to it.
import { until } from '../../system/until.ts';
import { type Item, type Push, type PushLoadOptions, startPushLoad } from '../clients/push-load.ts';
import { createLedger } from './ledger.ts';
import type { Repeats } from './repeats.ts';
import { clock, findViolations, type Violation } from './violations.ts';

const tenant = { 'x-scope-orgid': 'deltas' };

/** Senders of deltas, and the check of their sums. */
export interface Deltas {
  stop(): Promise<void>;
  verify(repeats: Repeats, settleMsMax: number, log: (line: string) => void): Promise<Violation[]>;
}

/** Each item adds 1 to a series of its request. */
function encode(items: readonly Item[], timeMs: number, requestNumber: number): Push {
  const dataPoints = items.map((_, i) => ({
    attributes: [{ key: 'request', value: { stringValue: String(requestNumber) } }],
    startTimeUnixNano: `${timeMs - i - 1}000000`,
    timeUnixNano: `${timeMs - i}000000`,
    asDouble: 1,
  }));
  const metrics = [{ name: 'chaos_delta_total', sum: { aggregationTemporality: 1, isMonotonic: true, dataPoints } }];
  const body = Buffer.from(JSON.stringify({ resourceMetrics: [{ scopeMetrics: [{ metrics }] }] }));
  return { path: '/v1/metrics', headers: { ...tenant, 'content-type': 'application/json' }, body };
}

/** @param routers the origin of the routers' HTTP APIs */
export function startDeltas(routers: string, options: Omit<PushLoadOptions, 'ledger' | 'encode'>): Deltas {
  const ledger = createLedger();
  const load = startPushLoad({ ...options, ledger, encode });

  /** How often each item is counted. Undefined while the query is rejected. */
  async function counted(): Promise<Map<string, number> | undefined> {
    const query = new URLSearchParams({ query: 'increase(chaos_delta_total[1d])', time: `${Date.now() / 1000 + 60}` });
    const response = await fetch(`${routers}/prometheus/api/v1/query?${query}`, { headers: tenant });
    const text = await response.text();
    if (!response.ok) return undefined;
    const counts = new Map<string, number>();
    for (const { metric, value } of JSON.parse(text).data.result) {
      const { ids } = ledger.requests[Number(metric.request)]!;
      for (const id of ids) counts.set(id, Number(value[1]) / ids.length);
    }
    return counts;
  }

  return {
    stop: () => load.stop(),
    async verify(repeats, settleMsMax, log) {
      const counts = (await until(counted, (found) => found !== undefined, settleMsMax))!;
      const violations = findViolations(ledger, counts, repeats);
      if (![...counts.values()].every(Number.isInteger)) violations.push('only a part of a request is counted');
      const sum = [...counts.values()].reduce((a, b) => a + b, 0);
      log(
        `${clock()} deltas: their sum is ${sum}; ${ledger.acknowledged} acknowledged; ${violations.length} violations`,
      );
      return violations.map((what) => `deltas: ${what}`);
    },
  };
}
