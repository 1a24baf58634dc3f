import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { textAt } from '@signaldb/flight';
import { widen } from '@signaldb/query-kit/time';
import { epochNs, tracesOf } from '../testing/spans.ts';
import { TestQuerier, type TestTicket } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

const latest = 2n ** 63n - 1n;
let world: TestWorld;
let querier: TestQuerier;
beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  const marked = { name: '\uFEFFroot', service: '\uFEFFshop', attributes: { '\uFEFFk': 1, real: 0.5 } };
  const other = { resource: { real: 'text' }, attributes: { real: Number.NaN } };
  await world.write(
    'traces',
    tracesOf([
      { trace: 'a', id: '1', ...marked },
      { trace: 'b', id: '2', at: latest - epochNs, durationNs: 5, ...other },
    ]),
  );
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

/** The texts of a column, as they were sent. */
async function texts(ticket: TestTicket, column: string): Promise<(string | null)[]> {
  const { messages } = await querier.get(ticket);
  return messages.flatMap(({ batch }) =>
    batch ? Array.from({ length: batch.numRows }, (_, row) => textAt(batch.getChild(column)!, row)) : [],
  );
}

describe('odd values come back as they are', () => {
  it('texts that begin with a byte-order mark', async () => {
    const search = { kind: 'search' as const, q: '{ span."\uFEFFk" = 1 }' };
    expect(await texts(search, 'root_trace_name')).toEqual(['\uFEFFroot']);
    expect(await texts(search, 'root_service_name')).toEqual(['\uFEFFshop']);
    expect(await texts({ kind: 'tags' as const, scope: 'span' }, 'name')).toEqual(['real', '\uFEFFk']);
    expect(await texts({ kind: 'tag_values' as const, tag: 'name' }, 'value')).toEqual(['work', '\uFEFFroot']);
  });

  it('NaN among the fields that a search names', async () => {
    const [sets] = await texts({ kind: 'search' as const, q: '{ span.real != 7 && span:id = "2" }' }, 'span_sets_json');
    expect(JSON.parse(sets!)[0].spans[0].attributes).toContainEqual({ key: 'real', value: { doubleValue: 'NaN' } });
  });

  it('ends beyond the last time, which wrap as the duration does', async () => {
    const { rows } = await querier.sql(`SELECT end_time FROM traces WHERE start_time = ${latest}`);
    expect(rows).toEqual([{ end_time: -(2n ** 63n) + 4n }]);
  });
});

describe('widen', () => {
  it('opens a range that would leave the times that can be stored', () => {
    expect(widen({ min: 5n, max: latest - 5n }, 5n)).toEqual({ min: 0n, max: latest });
    expect(widen({ min: -latest, max: latest - 5n }, 6n)).toEqual({ min: undefined, max: undefined });
  });
});
