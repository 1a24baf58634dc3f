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

describe('an operator whose left operand is empty', () => {
  it.each([
    ['load < 0 and limit', 1],
    ['load < 0 unless on (pod) limit == 1', 1],
    ['(load < 0) / on (node) group_left max by (node) (rate(limit[1m]))', 1],
    ['load < 0 and (limit > 5 or max_over_time(load[1m]) == 1)', 1],
    ['load < 0 or limit', 2],
    ['load > 980 and limit', 2],
    ['load < 0 and limit / load', 3],
  ])('has the same result without annotations, for which %s reads %d selectors', async (query, selectors) => {
    const [source, whole] = [createSource(), createSource()];
    const result = await instantQuery(query, 100_000, { source, ignoresAnnotations: true });
    expect(result).toEqual({ ...(await instantQuery(query, 100_000, { source: whole })), infos: result.infos });
    expect(source.selections).toHaveLength(selectors);
    expect(whole.selections).toHaveLength(query.match(/load|limit/g)!.length);
  });

  it.each([
    ['load < 0 and load / on (node) limit', 'many-to-many'],
    ['load < 0 and rate({node="1"}[1m])', 'same labelset'],
    ['load < 0 and sum({node="1"} > bool 1)', 'same labelset'],
    ['load < 0 and sum(label_replace(load, "pod", "", "pod", ".*"))', 'same labelset'],
  ])('still fails for the right operand of %s', async (query, message) => {
    const options = { source: createSource(), ignoresAnnotations: true };
    await expect(instantQuery(query, 100_000, options)).rejects.toThrow(message);
  });
});
