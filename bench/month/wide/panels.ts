// Opens the built-in dashboards. Their panels are asked one after the other, so that each has its own time.
import assert from 'node:assert/strict';
import { builtInDashboards } from '@signaldb/dashboard-files/built-in';
import { type Request, readDashboard, requestsOf, withValues } from '@signaldb/dashboards';
import { intervalMs } from '../../fleet/cluster.ts';
import { cluster } from '../../fleet/logs/lines.ts';
import { uncompressed } from '../../kit/sender.ts';
import { figure, quantile } from '../../report.ts';
import type { Signal } from '../hour/ingest.ts';
import { day, hour, type Range } from '../times.ts';
import type { Case } from './stage.ts';

const screenPixels = 1800;
const ranges = { '3 hours': 3 * hour, 'a day': day, 'a week': 7 * day, 'a month': 30 * day };
/** The others show series that the generated cluster lacks. */
const signalsByUid: Readonly<Record<string, readonly Signal[]>> = {
  'builtin-kubernetes-cluster': ['metrics'],
  'builtin-kubernetes-namespace': ['metrics'],
  'builtin-service': ['traces', 'logs'],
};
const { namespace } = cluster.namesOf(10, 0);
const scope = withValues(() => undefined, { cluster: '', namespace, service: 'svc-3' });

function pathOf({ language, text, isInstant, stepMs, fromMs, toMs, query }: Request): string {
  const step = stepMs / 1000;
  const [start, end] = [Math.floor(fromMs / stepMs) * step, Math.floor(toMs / stepMs) * step];
  const whole = { start: fromMs / 1000, end: toMs / 1000 };
  const of = (path: string, parameters: object): string => `${path}?${new URLSearchParams({ ...parameters })}`;
  if (language === 'logql') return of('/loki/api/v1/query_range', { query: text, ...whole, step });
  if (language === 'traceql' && query.target.tableType) return of('/api/search', { q: text, ...whole, limit: 20 });
  if (language === 'traceql') return of('/api/metrics/query_range', { q: text, ...whole, step });
  return isInstant
    ? of('/prometheus/api/v1/query', { query: text, time: whole.end })
    : of('/prometheus/api/v1/query_range', { query: text, start, end, step });
}

/** The console rounds the steps of long ranges up to whole hours. Grafana has a step for each pixel. */
function requestsIn(json: object, { start, end }: Range, isGrafana: boolean) {
  return readDashboard(json as never).panels.flatMap((panel) => {
    const widthPixels = (screenPixels * panel.box.w) / 24;
    const own = isGrafana ? { ...panel, maxDataPoints: panel.maxDataPoints ?? widthPixels } : panel;
    const samplesMs = panel.queries.map(() => intervalMs);
    const range = { fromMs: 1000 * start, toMs: 1000 * end };
    return requestsOf(own, { scope, selections: [], range, widthPixels, samplesMs }).map((request) => ({
      title: `${panel.title} (${request.query.refId})`,
      request,
    }));
  });
}

function caseOf(
  name: string,
  signals: readonly Signal[],
  requests: ReturnType<typeof requestsIn>,
  prints: boolean,
): Case {
  return {
    name,
    signals,
    workOn:
      () =>
      async ({ tempoUrl }) => {
        const times: { readonly title: string; readonly ms: number }[] = [];
        const failures: string[] = [];
        for (const { title, request } of requests) {
          const beganMs = performance.now();
          const response = await fetch(tempoUrl + pathOf(request), { headers: uncompressed });
          const text = await response.text();
          const ms = performance.now() - beganMs;
          times.push({ title, ms });
          if (!response.ok) failures.push(`${title}: status ${response.status}: ${text.slice(0, 300)}`);
          if (prints) console.log(`${figure(ms)} ms, ${text.length} bytes: ${title}, every ${request.stepMs / 1000} s`);
        }
        const worst = times.reduce((a, b) => (b.ms > a.ms ? b : a));
        const middle = figure(
          quantile(
            times.map(({ ms }) => ms),
            0.5,
          ),
        );
        console.log(`${name}: the median of ${times.length} is ${middle} ms, and the worst is ${worst.title}`);
        return { ms: worst.ms, check: () => assert.deepEqual(failures, []) };
      },
  };
}

/** A case's milliseconds are those of its slowest query. Its other figures are those of all. */
export const panelCases = (end: number, printsRequests: boolean): Case[] =>
  builtInDashboards.flatMap(({ uid, title, json }) =>
    Object.entries(signalsByUid[uid] ? ranges : {}).flatMap(([range, seconds]) => {
      const [ofConsole, ofGrafana] = [false, true].map((is) => requestsIn(json, { start: end - seconds, end }, is));
      const differing = ofGrafana!.filter(
        ({ request }, i) => !request.isInstant && request.stepMs !== ofConsole![i]!.request.stepMs,
      );
      const named = Object.entries({ '': ofConsole!, ", Grafana's other steps": differing });
      return named.flatMap(([suffix, requests]) =>
        requests.length > 0 ? caseOf(`${title}: ${range}${suffix}`, signalsByUid[uid]!, requests, printsRequests) : [],
      );
    }),
  );
