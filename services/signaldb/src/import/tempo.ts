// Imports from Tempo. It has no export, so a search lists the traces of a window, and each is then read by its id.
import { type Server, ServerError } from './server.ts';
import { type Batch, divide, type Missing, runsOf, type Source, type Unreadable, type Window } from './source.ts';
import { querySql, sqlWithin } from './target.ts';
import { exportRequests, type Span, spansOf } from './trace-spans.ts';

/** A search returns any of the matching traces up to its limit, so a full result is searched again in halves. */
const defaultLimit = 1000;
const lookupsAtOnce = 4;
const tracesPerBatch = 200;
/** A lookup reads only the blocks of this time around the window, unless they don't have the trace. */
const marginMs = 12 * 3_600_000;

export function tempoSource(source: Server, target: Server, match = '{}'): Source {
  let usualLimit = defaultLimit;

  /** Yields the ids of the traces that overlap a window, whose ends are in seconds here, with the end of each part. */
  async function* search(
    start: number,
    end: number,
    limit = usualLimit,
  ): AsyncGenerator<{ ids: string[]; end: number }> {
    let ids: string[];
    try {
      const params = { q: match, start, end, limit, spss: 1 };
      const { traces = [] } = await source.json<{ traces?: { traceID: string }[] }>('/api/search', { params });
      ids = traces.map(({ traceID }) => traceID.padStart(32, '0'));
    } catch (error) {
      if (!(error instanceof ServerError && error.status === 400 && /limit/.test(error.reason)) || limit < 2)
        throw error;
      if (limit > usualLimit)
        throw new Error(
          `At least ${limit / 2} traces overlap the second ${start}, and the source returns no more. Raise its limit for searches (Tempo: max_result_limit), or import in parts with --match. ${error.message}`,
        );
      usualLimit = Math.floor(limit / 2);
      return yield* search(start, end);
    }
    if (ids.length < limit) yield { ids: ids.sort(), end };
    else if (end - start === 1) yield* search(start, end, 2 * limit);
    else for (const half of divide({ startMs: start, endMs: end }, 2)) yield* search(half.startMs, half.endMs);
  }

  async function lookUp(id: string, window?: Window): Promise<Span[] | Unreadable> {
    const params = window && {
      start: Math.max(1, Math.floor((window.startMs - marginMs) / 1000)),
      end: Math.ceil((window.endMs + marginMs) / 1000),
    };
    try {
      const call = { params: params ?? {}, headers: { accept: 'application/protobuf' } };
      return spansOf(await source.request(`/api/traces/${encodeURIComponent(id)}`, call));
    } catch (error) {
      if (!(error instanceof ServerError && [400, 404, 413, 422, 500].includes(error.status))) throw error;
      if (window && error.status === 404) return lookUp(id);
      return {
        problem: `the source lists the trace ${id}, but responds to its lookup with ${error.status} ${error.reason}`,
      };
    }
  }

  async function* batchOf(
    ids: readonly string[],
    window: Window,
    progress: number,
  ): AsyncGenerator<Batch | Unreadable> {
    const traces: (Span[] | Unreadable)[] = [];
    for (const some of runsOf(ids, () => 1, lookupsAtOnce))
      traces.push(...(await Promise.all(some.map((id) => lookUp(id, window)))));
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
    async *read(window) {
      const [start, end] = [Math.floor(window.startMs / 1000), Math.ceil(window.endMs / 1000)];
      const seen = new Set<string>();
      for await (const found of search(start, end)) {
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
  const sql = `SELECT trace_id || span_id AS id FROM traces WHERE ${range} AND trace_id IN (${traceIds})`;
  const missing = Map.groupBy(spans, ({ traceId, spanId }) => traceId + spanId);
  for (const { id } of await querySql<{ id: string }>(target, sql)) missing.get(id)?.shift();
  const lacking = new Set([...missing.values()].flat());
  return { rows: lacking.size, requests: exportRequests(spans.filter((span) => lacking.has(span))) };
}
