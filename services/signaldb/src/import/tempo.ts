// Imports from Tempo. It has no export, so a search lists the traces of a window, and each is then read by its id.

import { runsOf } from '@signaldb/runtime';
import { Semaphore } from '@signaldb/runtime/async';
import { type Server, ServerError } from './server.ts';
import {
  type Batch,
  type BlindSpots,
  labelsText,
  type Missing,
  type Source,
  type Unreadable,
  type Window,
} from './source.ts';
import { durationMsOf, settingIn } from './source-settings.ts';
import { querySql, sqlWithin } from './target.ts';
import { TraceSearch } from './trace-search.ts';
import { exportRequests, type Span, serverKind, serviceOf, spansOf } from './trace-spans.ts';

const lookupsAtOnce = 8;
const tracesPerBatch = 200;
/** A lookup reads only the blocks of this time around the window, unless they don't have the trace. */
const marginMs = 12 * 3_600_000;
/** The default of `query_end_cutoff` in Tempo 3, which ends each search this long before now. */
const defaultCutoffMs = 30_000;
/** Searches have whole seconds, and the source has another clock. */
const cutoffMarginMs = 3000;

export function tempoSource(source: Server, target: Server, match = '{}'): Source {
  const search = new TraceSearch(source, match);
  const lookups = new Semaphore({ atOnce: lookupsAtOnce });

  async function blindSpots(): Promise<BlindSpots> {
    const config = await source.optional('/status/config');
    search.lowerLimit(Number(settingIn(config, 'max_result_limit')));
    const cutoffMs = /^query_frontend:/m.test(config)
      ? durationMsOf(settingIn(config, 'query_end_cutoff'))
      : defaultCutoffMs;
    return cutoffMs ? { delayMs: cutoffMs + cutoffMarginMs } : {};
  }

  async function lookUp(id: string, window?: Window): Promise<Span[] | Unreadable> {
    const params = window && {
      start: Math.max(1, Math.floor((window.startMs - marginMs) / 1000)),
      end: Math.ceil((window.endMs + marginMs) / 1000),
    };
    const unreadable = (response: string) => ({
      problem: `the source lists the trace ${id}, but responds to its lookup with ${response}`,
    });
    let spans: Span[];
    try {
      const call = { params: params ?? {}, headers: { accept: 'application/protobuf' } };
      spans = spansOf(await source.request(`/api/traces/${encodeURIComponent(id)}`, call));
    } catch (error) {
      if (!(error instanceof ServerError && [206, 400, 404, 413, 422, 500].includes(error.status))) throw error;
      return window && error.status === 404 ? lookUp(id) : unreadable(`${error.status} ${error.reason}`);
    }
    if (spans.length > 0) return spans;
    return window ? lookUp(id) : unreadable('no spans');
  }

  async function* batchOf(
    ids: readonly string[],
    window: Window,
    progress: number,
  ): AsyncGenerator<Batch | Unreadable> {
    let failure: unknown;
    const lookUpUnlessFailed = async (id: string) => {
      if (failure) throw failure;
      return lookUp(id, window).catch((error) => {
        failure = error;
        throw error;
      });
    };
    const traces = await Promise.all(ids.map((id) => lookups.run(() => lookUpUnlessFailed(id))));
    yield* traces.filter((trace) => 'problem' in trace);
    const spans = traces.filter((trace) => Array.isArray(trace)).flat();
    // A trace is copied whole with each window that it overlaps. A span counts for the window in which it starts.
    const rows = spans.filter(({ startMs }) => startMs >= window.startMs && startMs < window.endMs).length;
    if (spans.length > 0) yield { rows, progress, findMissing: () => findMissing(target, spans) };
  }

  return {
    noun: 'spans',
    tables: ['traces'],
    timeColumn: 'start_time',
    write: { path: '/v1/traces', contentType: 'application/x-protobuf' },
    notice: `Tempo has no export, so each trace takes a request: expect some tens of traces a second. --match '{status = error || duration > 1s}' imports only failed and slow ones.`,
    blindSpots,
    async *read(window) {
      const [start, end] = [Math.floor(window.startMs / 1000), Math.ceil(window.endMs / 1000)];
      const seen = new Set<string>();
      for await (const found of search.traces(start, end)) {
        if (found.problem) yield { problem: found.problem };
        const ids = found.ids.filter((id) => !seen.has(id) && seen.add(id));
        for (const some of runsOf(ids, () => 1, tracesPerBatch))
          yield* batchOf(some, window, (found.end - start) / (end - start));
      }
    },
  };
}

async function findMissing(target: Server, spans: readonly Span[]): Promise<Missing> {
  const times = spans.map(({ startMs }) => startMs).sort((a, b) => a - b);
  const range = sqlWithin('start_time', { startMs: times[0]!, endMs: times.at(-1)! + 1 });
  const traceIds = [...new Set(spans.map(({ traceId }) => `'${traceId}'`))];
  // With B3, a server span has the id of its client span.
  const sql = `SELECT trace_id || span_id || (kind = ${serverKind}) AS id FROM traces WHERE ${range} AND trace_id IN (${traceIds})`;
  const missing = Map.groupBy(spans, ({ traceId, spanId, kind }) => traceId + spanId + (kind === serverKind));
  for (const { id } of await querySql<{ id: string }>(target, sql)) missing.get(id)?.shift();
  const lacking = new Set([...missing.values()].flat());
  const origins = [...Map.groupBy(lacking, ({ origin }) => origin)].map(
    ([origin, { length }]) => [labelsText([['resource.service.name', serviceOf(origin)]]), length] as const,
  );
  return { rows: lacking.size, origins, requests: exportRequests(spans.filter((span) => lacking.has(span))) };
}
