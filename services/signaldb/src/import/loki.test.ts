// Faults that a real Loki shows only under load. tests/system/import.long.test.ts has the usual cases.
import { describe, expect, it } from '@jest/globals';
import { lokiSource } from './loki.ts';
import { Server } from './server.ts';
import type { Batch, Unreadable } from './source.ts';

/** Reads one second from a Loki with a line in each of its first 3,000 nanoseconds. `fault` changes each response. */
async function read(fault: (times: number[], limit: number) => number[] | Response) {
  const respond = async (url: unknown) => {
    const { pathname, searchParams } = new URL(String(url));
    if (pathname.endsWith('/query')) return Response.json({ data: { result: [{ value: [1, '3000'] }] } });
    const [start, limit] = ['start', 'limit'].map((name) => Number(searchParams.get(name))) as [number, number];
    const times = fault(
      Array.from({ length: Math.min(limit, 3000 - start) }, (_, i) => start + i),
      limit,
    );
    if (times instanceof Response) return times;
    return Response.json({
      data: { result: [{ stream: { a: 'b' }, values: times.map((time) => [`${time}`, 'line']) }] },
    });
  };
  const loki = new Server({
    name: 'Loki',
    url: 'http://loki',
    fetch: respond,
    headers: {},
    advice: () => '',
    warn() {},
  });
  const batches: (Batch | Unreadable)[] = [];
  for await (const batch of lokiSource(loki, loki, '{a="b"}').read({ startMs: 0, endMs: 1000 })) batches.push(batch);
  return {
    rows: batches.reduce((sum, batch) => sum + ('rows' in batch ? batch.rows : 0), 0),
    problems: batches.flatMap((batch) => ('problem' in batch ? [batch.problem] : [])),
  };
}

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
