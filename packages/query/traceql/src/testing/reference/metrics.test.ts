import { describe, expect, it } from '@jest/globals';
import { parseMetricsQuery, type Series } from '../../index.ts';
import { evaluateMetrics, showSeries } from './index.ts';
import { idOf, sampleTrace } from './sample-trace.ts';

const startNs = 1_700_000_000_000_000_000n;
const ms = 1_000_000n;
const range = { startNs, endNs: startNs + 200n * ms, stepNs: 100n * ms };

const answer = (
  query: string,
  exemplarsMax = 0,
  over: Parameters<typeof evaluateMetrics>[2] = range,
): readonly Series[] => evaluateMetrics(parseMetricsQuery(query), [sampleTrace], over, { exemplarsMax });

// Span a starts at the first sample's time; b, c and d until the second's; e at the third's.
describe('series', () => {
  it.each([
    ['{} | rate()', ['{} 10 30 10']],
    ['{} | count_over_time()', ['{} 1 3 1']],
    [
      '{} | count_over_time() by(resource.service.name)',
      [
        '{resource.service.name="db"} 0 2 0',
        '{resource.service.name="shop"} 1 1 0',
        '{resource.service.name=nil} 0 0 1',
      ],
    ],
    [
      '{} | count_over_time() by(.cached, resource.region)',
      [
        '{.cached=false, resource.region="eu"} 0 1 0',
        '{.cached=true, resource.region="eu"} 1 0 0',
        '{.cached=nil} 0 2 1',
      ],
    ],
    [
      '{ kind = client } | quantile_over_time(duration, 1) by(.cached, resource.service.name)',
      ['{.cached=false, resource.service.name="shop", p=1} - 0.05 -', '{resource.service.name="db", p=1} - 0.02 -'],
    ],
    ['{ status = error } | max_over_time(duration) by(.cached, kind)', ['{kind=client} - 0.02 -']],
    [
      '({} | rate() by(kind, .missing)) / ({} | rate() by(kind, .cached))',
      ['{kind=internal} - - 1', '{kind=client} - 1.5 -'],
    ],
    ['{ .n = 9 } | rate()', ['{} 0 0 0']],
    ['{ .n = 9 } | rate() by(name)', []],
    ['({ .n = 9 } | rate()) / ({} | rate())', ['{} 0 0 0']],
    ['{} | max_over_time(duration)', ['{} 0.1 0.05 0.001']],
    ['{} | min_over_time(duration)', ['{} 0.1 0.005 0.001']],
    ['{} | sum_over_time(.n)', ['{} 1 507.5 -']],
    ['{} | avg_over_time(.n)', ['{} 1 169.167 -']],
    ['{} | avg_over_time(.n) by(kind)', ['{kind=server} 1 - -', '{kind=client} - 169.167 -']],
    ['{} | max_over_time(.codes)', ['{} - 2 -']],
    [
      '{} | quantile_over_time(duration, 0, .5, 1)',
      ['{p=0} 0.1 0.005 0.001', '{p=0.5} 0.1 0.02 0.001', '{p=1} 0.1 0.05 0.001'],
    ],
    [
      '{} | histogram_over_time(duration)',
      [
        '{__bucket=0.001048576} 0 0 1',
        '{__bucket=0.008388608} 0 1 0',
        '{__bucket=0.033554432} 0 1 0',
        '{__bucket=0.067108864} 0 1 0',
        '{__bucket=0.134217728} 1 0 0',
      ],
    ],
    [
      '{} | histogram_over_time(.n)',
      ['{__bucket=1} 1 0 0', '{__bucket=2} 0 1 0', '{__bucket=4} 0 1 0', '{__bucket=512} 0 1 0'],
    ],
    ['{} | count_over_time() > 1', ['{} - 3 -']],
    ['{} | max_over_time(duration) > 10ms', ['{} 0.1 0.05 -']],
    [
      '{} | count_over_time() by(name) | topk(1)',
      ['{name="GET /"} 1 - -', '{name="late"} - - 1', '{name="query"} - 2 -'],
    ],
    ['{} | count_over_time() by(name) | bottomk(1)', ['{name="GET /"} - 0 0', '{name="POST /cart"} 0 - -']],
    [
      '{} | count_over_time() by(name) | topk(2) > 0',
      ['{name="GET /"} 1 - -', '{name="POST /cart"} - 1 -', '{name="late"} - - 1', '{name="query"} - 2 -'],
    ],
    ['({ status = error } | rate()) / ({} | rate())', ['{} 0 0.333333 0']],
    [
      '({} | count_over_time() by(name)) / ({} | count_over_time())',
      [
        '{name="GET /"} 1 0 0',
        '{name="POST /cart"} 0 0.333333 0',
        '{name="late"} 0 0 1',
        '{name="query"} 0 0.666667 0',
      ],
    ],
    [
      '({} | count_over_time() by(name)) - ({ kind = client } | count_over_time() by(name))',
      ['{name="POST /cart"} 0 0 0', '{name="query"} 0 0 0'],
    ],
    ['100 * ({} | count_over_time()) - 1', ['{} 99 299 99']],
    ['({} | count_over_time()) / 0', []],
    ['2 < ({} | count_over_time())', ['{} - 3 -']],
    ['({} | count_over_time() by(name)) = ({} | count_over_time())', ['{name="GET /"} 1 - -', '{name="late"} - - 1']],
    ['{} | by(resource.service.name) | count() > 1 | count_over_time()', ['{} 1 3 0']],
    ['{ status = error } ~ {} | count_over_time()', ['{} 0 1 0']],
  ])('%s', (query, series) => {
    expect(showSeries(answer(query))).toEqual(series);
  });
});

describe('samples', () => {
  const times = (from: bigint, to: bigint, stepNs?: bigint) => ({
    startNs: startNs + from * ms,
    endNs: startNs + to * ms,
    ...(stepNs !== undefined && { stepNs: stepNs * ms }),
  });

  it.each([
    ['lie on multiples of the step, around the range', times(50n, 150n, 100n), '{} 1 3 1'],
    ['are equal where ranges overlap', times(110n, 190n, 100n), '{} 3 1'],
    ['stand for the time up to their own', times(0n, 20n, 10n), '{} 1 1 1'],
    ['are one without a step, for all of the range', times(0n, 200n), '{} 4'],
  ])('%s', (_, over, series) => {
    expect(showSeries(answer('{} | count_over_time()', 0, over))).toEqual([series]);
  });
});

describe('exemplars', () => {
  it('are spans behind the samples, spread over the range of times', () => {
    const exemplarsOf = (query: string) =>
      answer(query, 2).map(({ exemplars }) => exemplars.map(({ spanId, value }) => [spanId, value]));
    const [b, c, e] = [idOf('b'), idOf('c'), idOf('e')];
    expect(exemplarsOf('{} | max_over_time(duration)')).toEqual([
      [
        [b, 0.05],
        [e, 0.001],
      ],
    ]);
    expect(exemplarsOf('{} | quantile_over_time(duration, .5)')).toEqual([
      [
        [c, 0.02],
        [e, 0.001],
      ],
    ]);
    expect(exemplarsOf('{} | count_over_time()')).toEqual([
      [
        [b, 3],
        [e, 1],
      ],
    ]);
    expect(answer('{} | rate()')[0]?.exemplars).toEqual([]);
  });
});

describe('compare()', () => {
  const compared = (query: string, attribute: string) =>
    showSeries(answer(query).filter(({ labels }) => labels[1]?.[0] === attribute));

  it('counts the values of each attribute in the selection and beside it', () => {
    expect(compared('{ kind = client } | compare({ status = error })', 'resource.service.name')).toEqual([
      '{__meta_type="baseline", resource.service.name="db"} 0 1 0',
      '{__meta_type="baseline", resource.service.name="shop"} 0 1 0',
      '{__meta_type="baseline_total", resource.service.name=nil} 0 2 0',
      '{__meta_type="selection", resource.service.name="db"} 0 1 0',
      '{__meta_type="selection_total", resource.service.name=nil} 0 1 0',
    ]);
  });

  it('gives the most frequent values, and counts all in the total', () => {
    expect(compared('{} | compare({ false }, 1)', 'name')).toEqual([
      '{__meta_type="baseline", name="query"} 0 2 0',
      '{__meta_type="baseline_total", name=nil} 1 3 1',
    ]);
  });

  it('selects within a time', () => {
    const [from, to] = [startNs, startNs + 20n * ms];
    expect(compared(`{} | compare({}, 9, ${from}, ${to})`, 'kind')).toContain(
      '{__meta_type="selection", kind=client} 0 2 0',
    );
  });
});
