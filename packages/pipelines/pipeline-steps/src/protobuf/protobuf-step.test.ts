import { describe, expect, it } from '@jest/globals';
import { Binary, Table, vectorFromArray } from 'apache-arrow';
import protobuf from 'protobufjs';
import { StepBench } from '../testing/open-step.ts';

const definition = `syntax = "proto3";
message Order {
  enum State { NEW = 0; PAID = 1; }
  message Item { string name = 1; }
  uint64 order_id = 1; State state = 2; repeated Item items = 3; map<int64, string> notes = 4;
  optional int32 rank = 5; Order parent = 6; oneof payer { string card = 7; string bank = 8; }
}`;
const order = protobuf.parse(definition, { keepCase: true }).root.lookupType('Order');
const full = {
  order_id: '18446744073709551615',
  state: 'PAID',
  items: [{ name: 'a' }],
  notes: { '-7': 'n' },
  rank: 0,
  parent: { rank: 1 },
  card: '',
};
const encoded = order.encode(order.fromObject(full)).finish();

async function convert(arrow: object, payloads: Uint8Array[]) {
  await using bench = new StepBench();
  bench.write('order.proto', definition);
  const step = await bench.one('processors', { type: 'protobuf', config: { proto_file: 'order.proto', arrow } });
  const [rows] = new Table({ payload: vectorFromArray(payloads, new Binary()) }).batches;
  await step.process({ eventType: 'Order', rows: rows! }, bench.emit);
  return { rows: bench.take(), rejected: bench.rejected };
}

describe('the protobuf step', () => {
  const native = { ...full, parent: '{"rank":1}', bank: null };

  it('makes a column of each field, and a dead letter of an invalid event', async () => {
    const { rows, rejected } = await convert({}, [encoded, Uint8Array.of(0x1a, 9), new Uint8Array()]);
    const empty = { order_id: 0, state: 'NEW', items: [], notes: {}, rank: null, parent: null, card: null, bank: null };
    expect(rows).toEqual([native, empty]);
    expect(rejected).toEqual([{ rows: [expect.anything()], reason: expect.stringContaining('no valid Order') }]);
  });

  it.each([
    [{ conversion_mode: 'hybrid' }, encoded, { ...native, raw_payload: expect.anything() }],
    [{ conversion_mode: 'compatibility' }, encoded, { ...native, items: '[{"name":"a"}]', notes: '{"-7":"n"}' }],
    [{ input_format: 'json' }, Buffer.from(JSON.stringify(full).replace('order_id', 'orderId')), native],
  ])('follows %j', async (arrow, payload, expected) => {
    expect((await convert(arrow, [payload])).rows).toEqual([expected]);
  });
});
