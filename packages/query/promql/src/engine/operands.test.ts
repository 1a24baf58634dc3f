import { describe, expect, it } from '@jest/globals';
import { MemorySource } from '../testing/memory-source.ts';
import { instantQuery, rangeQuery } from './query.ts';

/** A hundred series each of `load{pod, node}` and `limit{pod, node}`, with a sample every 10 seconds for 100 seconds. */
function createSource(): MemorySource {
  const source = new MemorySource();
  for (const name of ['load', 'limit'])
    for (let pod = 0; pod < 100; pod++)
      for (let i = 0; i <= 10; i++)
        source.add(['__name__', name, 'node', `${pod % 3}`, 'pod', `${pod}`], i * 10_000, pod * i);
  return source;
}

const range = { startMs: 0, endMs: 100_000, stepMs: 10_000 };

describe('a comparison with a number', () => {
  it.each([
    ['load >= 980', 2],
    ['load == 891', 1],
    ['load < 0', 0],
    ['rate(load[1m]) > 9.75', 2],
    ['last_over_time(load[1m]) > 980', 1],
  ])('keeps only the series in memory that pass %s', async (query, length) => {
    const result = await rangeQuery(query, range, { source: createSource(), limits: { samplesMax: 100 } });
    expect(result).toMatchObject({ series: { length } });
    // The operand of this comparison is evaluated whole.
    const whole = await rangeQuery(query.replace(/\S+$/, '($& + 0)'), range, { source: createSource() });
    expect(result).toEqual(whole);
  });

  it('keeps the series that fail it with bool', async () => {
    expect(await instantQuery('load < bool 0', 0, { source: createSource() })).toMatchObject({
      series: { length: 100 },
    });
  });

  it('fails for equal series that it would remove', async () => {
    const query = instantQuery('rate({node="1"}[1m]) < 0', 100_000, { source: createSource() });
    await expect(query).rejects.toThrow('same labelset');
  });
});
