// Faults that a real Loki shows only under load. tests/system/import.long.test.ts has the usual cases.
import { describe, expect, it } from '@jest/globals';
import { lokiSource } from './loki.ts';
import { failure, fakeServer, readAll } from './testing/fake-server.ts';

/** Reads one second from a Loki with a line in each of its first 3,000 nanoseconds. `fault` changes each response. */
async function read(fault: (times: number[], limit: number) => number[] | Response) {
  const loki = fakeServer((path, params) => {
    if (path.endsWith('/query')) return { data: { result: [{ value: [1, '3000'] }] } };
    if (!path.endsWith('/query_range')) return undefined;
    const [start, limit] = ['start', 'limit'].map((name) => Number(params.get(name))) as [number, number];
    const times = fault(
      Array.from({ length: Math.min(limit, 3000 - start) }, (_, i) => start + i),
      limit,
    );
    if (times instanceof Response) return times;
    return { data: { result: [{ stream: { a: 'b' }, values: times.map((time) => [`${time}`, 'line']) }] } };
  }, 'Loki');
  const { rows, problems } = await readAll(lokiSource(loki, loki, '{a="b"}'), { startMs: 0, endMs: 1000 });
  return { rows, problems };
}

/** A Loki with a line in each minute of an hour, which rejects queries of more than `rangeMsMax`. SignalDB has nothing. */
function limitedLoki(rejection: string, rangeMsMax: number, { lost = -1, warnings = [] as string[] } = {}) {
  const loki = fakeServer((path, params) => {
    if (!/query|labels/.test(path)) return undefined;
    const countMs = Number(/\[(\d+)ms/.exec(params.get('query') ?? '')?.[1]);
    const end = countMs ? Number(params.get('time')) + 1 : Number(params.get('end'));
    const start = countMs ? end - 1e6 * countMs : Number(params.get('start'));
    if (end - start > 1e6 * rangeMsMax) return failure(400, rejection);
    if (path.endsWith('/labels')) return { data: ['app'] };
    const times = Array.from({ length: 60 }, (_, i) => 6e10 * i).filter((time) => time >= start && time < end);
    const values = times.filter((time) => time !== lost).map((time) => [`${time}`, 'line']);
    return { data: { result: [{ stream: { app: 'cron' }, values, value: [0, `${times.length}`] }] }, warnings };
  });
  return lokiSource(
    loki,
    fakeServer(() => ({ data: { result: [] } })),
  );
}
const hour = { startMs: 0, endMs: 3_600_000 };

describe('Loki’s limits', () => {
  it.each([
    'the query would read too many bytes (query: 3 GiB, limit: 1 GiB)',
    'query too large to execute on a single querier: (query: 3 GiB, limit: 1 GiB)',
    'the query time range exceeds the limit (query length: 1h0m0s, limit: 20m)',
    'the query hit the max number of chunks limit (limit: 10 chunks)',
  ])('reads less time after "%s"', async (rejection) => {
    expect(await readAll(limitedLoki(rejection, 1_200_000), hour)).toMatchObject({ rows: 60, problems: [] });
  });

  it('counts the lines in parts too', async () => {
    const { problems } = await readAll(limitedLoki('too many bytes', 1_200_000, { lost: 0 }), hour);
    expect(problems).toEqual([expect.stringContaining('counts 60 lines')]);
  });

  it('fails if no time range is short enough', async () => {
    await expect(read(() => failure(400, 'too many bytes'))).rejects.toThrow(/even a millisecond.* --match/);
  });

  it('reports a warning, and names the missing stream', async () => {
    const warnings = ['returning partial results', 'Query was executed using the new query engine.'];
    const { problems, batches } = await readAll(limitedLoki('', Infinity, { warnings }), hour);
    expect(problems).toEqual(['the source warns about {app!=""}: returning partial results']);
    expect((await batches[0]!.findMissing()).origins).toEqual([['{app="cron"}', 60]]);
  });

  it.each([
    ['{"limits":{"max_query_lookback":"1w"}}', '1d', 7],
    ['{"limits":{"max_query_lookback":"0s"}}', '1d', undefined],
    [undefined, '30d', 30],
    [undefined, '0s', undefined],
  ])('finds the lookback in the tenant’s limits %s, or else in the default %s', async (own, usual, days) => {
    const config = `limits_config:\n  max_query_lookback: ${usual}\n`;
    const loki = fakeServer((path) => (path === '/config' ? Buffer.from(config) : own && Buffer.from(own)));
    expect((await lokiSource(loki, loki).blindSpots!()).lookback?.ms).toBe(days && days * 86_400_000);
  });
});

describe('reading from Loki', () => {
  it('goes on after a response that is shorter than the limit', async () => {
    expect(await read((times) => times.slice(0, 1200))).toEqual({ rows: 3000, problems: [] });
  });

  it('asks for less if a response is too large for Loki’s own gRPC', async () => {
    const tooLarge = () => new Response('rpc error: trying to send message larger than max (9 vs. 4)', { status: 500 });
    expect(await read((times, limit) => (limit > 700 ? tooLarge() : times))).toEqual({ rows: 3000, problems: [] });
  });

  it('reports lines that Loki counts but leaves out', async () => {
    const problems = [expect.stringContaining('counts 3000 lines of {a="b"}, but returned 2999')];
    expect(await read((times) => times.filter((time) => time !== 7))).toEqual({ rows: 2999, problems });
  });

  it('repeats a request after 429, and ends at 401', async () => {
    const statuses = [429, 401];
    await expect(read(() => new Response('no org id\n', { status: statuses.shift()! }))).rejects.toThrow(
      'Loki responded to http://loki/loki/api/v1/query_range with 401: no org id.',
    );
  });
});
