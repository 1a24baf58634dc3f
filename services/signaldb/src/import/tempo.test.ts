import { describe, expect, it } from '@jest/globals';
import { requests, toProtobuf } from '@signaldb/otlp';
import { tempoSource } from './tempo.ts';
import { failure, fakeServer, type Respond, readAll } from './testing/fake-server.ts';
import { spansOf } from './trace-spans.ts';

const hour = { startMs: 3_600_000, endMs: 7_200_000 };
const hex = (number: number, digits = 16) => number.toString(16).padStart(digits, '0');
const [server, client] = [2, 3];

function traceOf(trace: number, second: number, spans: readonly object[] = [{ spanId: hex(77) }]): Buffer {
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: 'shop' } }] };
  const common = { traceId: hex(trace, 32), startTimeUnixNano: `${second}500000000` };
  const scopeSpans = [{ spans: spans.map((span) => ({ ...common, ...span })) }];
  return Buffer.from(
    toProtobuf(requests.traces, Buffer.from(JSON.stringify({ resourceSpans: [{ resource, scopeSpans }] }))),
  );
}

interface Tempo {
  /** The second of each trace. */
  readonly seconds?: readonly number[];
  /** Lowers the limit of searches without an error. */
  readonly cap?: number;
  readonly countsJobs?: boolean;
  /** Its response takes the place of the usual one. */
  readonly fault?: Respond;
}

const spread = Array.from({ length: 30 }, (_, i) => 3600 + 7 * i);
const crowded = Array<number>(30).fill(4000);

function open({ seconds = spread, cap = Infinity, countsJobs = false, fault }: Tempo, stored: readonly string[] = []) {
  const tempo = fakeServer((path, params, body) => {
    const faulty = fault?.(path, params, body);
    if (faulty !== undefined || path === '/status/config') return faulty;
    const trace = Number.parseInt(path.slice(-8), 16);
    if (path !== '/api/search') return traceOf(trace, seconds[trace]!);
    const [start, end, limit] = ['start', 'end', 'limit'].map((name) => Number(params.get(name)));
    const all = [...seconds.keys()].filter((i) => seconds[i]! >= start! && seconds[i]! < end!);
    const traces = all.slice(0, Math.min(limit!, cap)).map((i) => ({ traceID: hex(i, 1) }));
    return { traces, metrics: { totalJobs: 8, completedJobs: countsJobs && all.length >= cap ? 3 : 8 } };
  });
  return tempoSource(
    tempo,
    fakeServer(() => ({ rows: stored.map((id) => ({ id })) })),
  );
}

const config =
  (text: string): Respond =>
  (path) =>
    path === '/status/config' ? Buffer.from(`query_frontend:\n  ${text}\n`) : undefined;
const onLookup =
  (response: () => unknown): Respond =>
  (path) =>
    path.endsWith(hex(3, 32)) ? response() : undefined;

describe('reading from Tempo', () => {
  it.each<[string, Tempo]>([
    ['has no limit', {}],
    ['has all traces in one second', { seconds: crowded }],
    ['lowers the limit, and leaves jobs unfinished', { cap: 8, countsJobs: true }],
    ['lowers the limit, and shows no sign of it', { cap: 8 }],
    [
      'rejects a high limit',
      {
        fault: (_, params) =>
          Number(params.get('limit')) > 8 ? failure(400, 'limit 9 exceeds max limit 8') : undefined,
      },
    ],
    [
      'rejects a long range',
      {
        fault: (path, params) =>
          path === '/api/search' && Number(params.get('end')) - Number(params.get('start')) > 600
            ? failure(400, 'range specified by start and end exceeds 10m0s')
            : undefined,
      },
    ],
    [
      'finds a trace only without a time range',
      { fault: (path, params) => (path !== '/api/search' && params.has('start') ? Buffer.alloc(0) : undefined) },
    ],
  ])('gets all traces if it %s', async (_, tempo) => {
    expect(await readAll(open(tempo), hour)).toMatchObject({ rows: 30, problems: [] });
  });

  it.each<[string, Tempo, RegExp]>([
    [
      'a second beyond its limit, by its jobs',
      { seconds: crowded, cap: 8, countsJobs: true },
      /at least 8 traces overlap 1970-01-01T01:06:40Z/,
    ],
    [
      'a second beyond its limit, by its settings',
      { seconds: crowded, cap: 8, fault: config('max_result_limit: 8') },
      /max_result_limit/,
    ],
    ['an unfinished search', { fault: () => ({ metrics: { totalJobs: 2 } }) }, /only 0 of the 2 jobs/],
    ['an empty trace', { fault: onLookup(() => Buffer.alloc(0)) }, /trace 0+3, .* with no spans/],
    [
      'a trace that is too large',
      { fault: onLookup(() => failure(422, 'trace exceeds max size')) },
      /422 trace exceeds/,
    ],
  ])('reports %s', async (_, tempo, problem) => {
    expect((await readAll(open(tempo), hour)).problems).toEqual([expect.stringMatching(problem)]);
  });

  it.each([
    ['hides its settings', undefined, 33_000],
    ['has a cutoff', config('query_end_cutoff: 1m0s'), 63_000],
    ['has no cutoff', config('max_retries: 2'), undefined],
  ])('knows how late traces appear if it %s', async (_, fault, delayMs) => {
    expect((await open({ ...(fault && { fault }) }).blindSpots!()).delayMs).toBe(delayMs);
  });
});

describe('a server span with the id of its client span', () => {
  const [root, first, second] = [hex(0xa000), hex(0xb000), hex(0xc000)];
  const sent = [
    { spanId: first, kind: client },
    { spanId: first, kind: server },
    { spanId: second, parentSpanId: first, kind: client },
    { spanId: second, parentSpanId: first, kind: server },
    { spanId: root, parentSpanId: second, kind: 1 },
  ];
  const returned = [
    { spanId: first, kind: client },
    { spanId: hex(2), parentSpanId: first, kind: server },
    { spanId: second, parentSpanId: hex(2), kind: client },
    { spanId: hex(1), parentSpanId: second, kind: server },
    { spanId: root, parentSpanId: hex(1), kind: 1 },
  ];
  const idsOf = (trace: Uint8Array) =>
    spansOf(Buffer.from(trace))
      .map(({ spanId, parentId, kind }) => `${spanId} ${parentId} ${kind}`)
      .sort();

  it('gets back the ids that its sender gave', () => {
    expect(idsOf(traceOf(1, 1, returned))).toEqual(
      sent.map(({ spanId, parentSpanId = '', kind }) => `${spanId} ${parentSpanId} ${kind}`).sort(),
    );
  });

  it('is not seen in spans that their sender has numbered', () => {
    const numbered = [
      { spanId: hex(1), kind: client },
      { spanId: hex(2), parentSpanId: hex(1), kind: server },
    ];
    expect(idsOf(traceOf(1, 1, numbered))).toEqual([`${hex(1)}  3`, `${hex(2)} ${hex(1)} 2`]);
  });

  it('is written if SignalDB has only the client span', async () => {
    const fault: Respond = (path) => (path.startsWith('/api/traces') ? traceOf(0, 4000, returned) : undefined);
    const stored = [`${first}false`, `${first}true`, `${second}false`, `${root}false`].map((id) => hex(0, 32) + id);
    const { batches } = await readAll(open({ seconds: [4000], fault }, stored), hour);
    const { origins, requests } = await batches[0]!.findMissing();
    expect([...requests].flatMap(idsOf)).toEqual([`${second} ${first} 2`]);
    expect(origins).toEqual([['{resource.service.name="shop"}', 1]]);
  });
});
