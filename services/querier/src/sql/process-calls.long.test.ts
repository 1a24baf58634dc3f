// Counts what statements cost in calls to the SQL process.
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { describeStatement } from '@signaldb/protocol';
import { tracesOf } from '../testing/spans.ts';
import { TestQuerier } from '../testing/test-querier.ts';
import { TestWorld } from '../testing/test-world.ts';

let world: TestWorld;
let querier: TestQuerier;
let child: ChildProcess;

beforeAll(async () => {
  world = await TestWorld.open();
  querier = new TestQuerier(world);
  await world.write('traces', tracesOf([{ trace: 'a1', id: '1', service: 'shop' }]));
  const fields = [{ id: 1, name: 'id', type: 'long', required: false } as const];
  await world.catalog.createNamespace('default');
  await world.catalog.createTable('default', { name: 'items', schema: { type: 'struct', 'schema-id': 0, fields } });
  const onChild = (message: unknown) => ({ process: child } = message as { process: ChildProcess });
  subscribe('child_process', onChild);
  await write('INSERT INTO items VALUES (0)');
  unsubscribe('child_process', onChild);
});
afterAll(async () => {
  await querier.close();
  await world.close();
});

const write = (sql: string) => querier.get({ kind: 'write', sql, isLocked: false });

interface Message {
  readonly type: string;
  readonly views?: readonly string[];
}

/** The messages to the process, and the types in each list from it, without its reports of memory. */
async function trafficOf(work: () => Promise<unknown>) {
  using send = jest.spyOn(child, 'send');
  const received: string[] = [];
  const note = (messages: Message[]) =>
    received.push(messages.flatMap(({ type }) => (type === 'resident' ? [] : type)).join());
  child.on('message', note);
  await work().finally(() => child.off('message', note));
  const sent = send.mock.calls.map(([message]) => message as Message).filter(({ type }) => type !== 'limit');
  return { sent, types: sent.map(({ type }) => type), received: received.filter(Boolean) };
}

it('runs a small query with two messages in each direction', async () => {
  const { types, received } = await trafficOf(() => querier.get({ kind: 'sql', sql: 'SELECT name FROM traces' }));
  expect(types).toEqual(['parse', 'query']);
  expect(received).toEqual(['parsed', 'schema,batch,end']);
});

it.each([
  ['literals', '1', ['query']],
  ['expressions', '1 + 1', ['parse', 'query']],
])('inserts many rows of %s with few calls', async (_, value, expected) => {
  const { types } = await trafficOf(() => write(`INSERT INTO items VALUES ${Array(1000).fill(`(${value})`)}`));
  expect(types).toEqual(expected);
});

it('describes a query with only the columns that it uses', async () => {
  const sql = "SELECT name FROM traces WHERE trace_id = 'a1'";
  const { sent } = await trafficOf(() => querier.call(describeStatement, { tenant: 'default', sql }));
  const [view] = sent.find(({ type }) => type === 'describe')!.views!;
  expect(['name', 'trace_id', 'duration_ns'].filter((name) => view!.includes(`"${name}"`))).toEqual([
    'name',
    'trace_id',
  ]);
});
