// `npm run test:interop -- import-prometheus import-vmctl` has these cases with the real servers.
import { describe, expect, it } from '@jest/globals';
import { parseSelector } from '@signaldb/promql';
import { prometheusSource } from './prometheus.ts';
import { valuesOf } from './protobuf.ts';
import { parseSeries } from './remote-read.ts';
import { selectorText, storedMatchers } from './series-selector.ts';
import { failure, fakeServer, readAll } from './testing/fake-server.ts';

const minute = (count: number) => 1_800_000_000_000 + 60_000 * count;
const hour = { startMs: minute(0), endMs: minute(60) };
const minutes = (from: number, to: number, step = 1) =>
  Array.from({ length: (to - from) / step }, (_, i) => minute(from + i * step));

type Series = readonly [labels: Record<string, string>, times: readonly number[]];

/** The source is VictoriaMetrics, whose export is easy to write. It ignores matchers, and has the external label `cluster`. */
function open(
  series: readonly Series[],
  { stored = [] as readonly Series[], rule = '', match = '{__name__=~".+"}', last = '' } = {},
) {
  const lines = series.map(([metric, timestamps]) => JSON.stringify({ metric, timestamps, values: timestamps }));
  const source = fakeServer((path) => {
    if (path === '/metrics') return Buffer.from(`prometheus_tsdb_lowest_timestamp ${minute(30)}\n`);
    if (path === '/api/v1/status/config')
      return { data: { yaml: 'global:\n  external_labels:\n    cluster: west\nrule_files:\n- a\n' } };
    return path === '/api/v1/export'
      ? Buffer.from([...lines, last].join('\n'))
      : failure(400, 'unsupported path requested');
  });
  const rows = stored.map(([{ __name__: name, ...labels }, times]) => ({
    ...Object.fromEntries(Object.entries(labels).map(([label, value]) => [`metric.${label}`, value])),
    name,
    times,
  }));
  const groups = [{ rules: [{ type: 'recording', name: rule }] }];
  return prometheusSource(
    source,
    fakeServer((path) => (path === '/api/sql' ? { rows } : { data: { groups } })),
    match,
  );
}

async function missingOf(...args: Parameters<typeof open>) {
  const { batches, notices } = await readAll(open(...args), hour);
  const { origins, requests } = await batches[0]!.findMissing();
  const written = [...requests]
    .flatMap((request) => valuesOf(Buffer.from(request), 1))
    .map((one) => parseSeries(one, hour));
  return { origins, notices, times: written.flatMap(({ times }) => times).sort() };
}

describe('reading samples', () => {
  const up = { __name__: 'up', job: 'shop', cluster: 'west' };

  it.each([
    [[minute(40)], minute(30)],
    [[minute(40), minute(9), minute(7)], minute(7)],
  ])('starts at the oldest of %j, whatever the metric of the source says', async (times, oldestMs) => {
    expect(await open([[up, times]]).oldestMs!()).toBe(oldestMs);
  });

  it('writes each missing sample once, and names its metric and job', async () => {
    const series: Series[] = [
      [up, minutes(-1, 3)],
      [up, minutes(2, 4)],
    ];
    expect(await missingOf(series, { stored: [[up, [minute(1)]]] })).toEqual({
      times: [minute(0), minute(2), minute(3)],
      origins: [['up{job="shop"}', 3]],
      notices: [],
    });
  });

  it('fails if an export ends with an error', async () => {
    await expect(readAll(open([[up, [minute(1)]]], { last: 'timeout exceeded' }), hour)).rejects.toThrow(
      'ended its export with: timeout',
    );
  });

  it.each([
    ['{cluster=~"we.*"}', '{cluster=~"(?:we.*)|",__name__=~".+"}', 1],
    ['up{cluster="w.st",job="shop"}', '{__name__="up",cluster=~"w\\\\.st|",job="shop"}', 0],
    ['{job="shop",cluster!=""}', '{job="shop"}', 1],
    ['{job="shop",cluster!="west"}', '{job="shop",cluster!="west"}', 0],
  ])('applies %s with the external labels', async (match, sent, rows) => {
    const sorted = (selector: string) => selector.slice(1, -1).split(',').sort();
    expect(sorted(selectorText(storedMatchers(parseSelector(match), (name) => name === 'cluster')))).toEqual(
      sorted(sent),
    );
    expect((await readAll(open([[up, [minute(1)]]], { match }), hour)).rows).toBe(rows);
  });
});

describe('a metric that a rule records in both systems', () => {
  const [ours, theirs] = [
    { __name__: 'a:b', pod: 'p' },
    { __name__: 'a:b', pod: 'p', cluster: 'west' },
  ];
  const series: Series[] = [[theirs, minutes(0, 20)]];
  const recorded = minutes(3.5, 20.5);

  it('is imported until the rule of SignalDB begins', async () => {
    const { times, notices } = await missingOf(series, { rule: 'a:b', stored: [[theirs, [minute(0), ...recorded]]] });
    expect([times, notices]).toEqual([minutes(1, 4), [expect.stringMatching(/writes a:b, .* left out.$/)]]);
  });

  it('ends with a stale marker if the rule’s series lacks an external label', async () => {
    const { times, notices } = await missingOf(series, { rule: 'a:b', stored: [[ours, recorded]] });
    expect([times, notices]).toEqual([[...minutes(0, 4), minute(3.5)], [expect.stringContaining('lack cluster')]]);
  });

  it('is imported where the rule has a gap', async () => {
    const { times } = await missingOf(series, {
      rule: 'a:b',
      stored: [[theirs, [minute(-0.5), ...minutes(7.5, 20.5)]]],
    });
    expect(times).toEqual(minutes(5, 8));
  });

  it.each<[string, string, Series]>([
    ['another server', 'a:b', [{ ...theirs, cluster: 'east' }, recorded]],
    ['a rule that aggregates further', 'a:b', [{ __name__: 'a:b' }, recorded]],
    ['a sender', 'other', [theirs, recorded]],
  ])('is imported beside the samples of %s', async (_, rule, stored) => {
    expect((await missingOf(series, { rule, stored: [stored] })).times).toEqual(minutes(0, 20));
  });
});
