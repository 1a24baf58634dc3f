import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import type { FlightClient } from '@signaldb/flight';
import { actionService, callAction, type DividedSender, partsKey, shareDividedSenders } from '@signaldb/protocol';
import { createLogger } from '@signaldb/runtime';
import { type DividedSenders, type DividedSendersOptions, openDividedSenders } from './divided-senders.ts';

const [nowMs, hourMs] = [Date.UTC(2026, 0, 1), 3_600_000];
const logger = createLogger({ level: 'silent' });
const acceptors = new Map<string, DividedSenders>();
let dir: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'divided-senders-'));
  jest.spyOn(Date, 'now').mockReturnValue(nowMs);
});
afterEach(async () => {
  jest.restoreAllMocks();
  for (const senders of acceptors.values()) await senders.close();
  acceptors.clear();
  rmSync(dir, { recursive: true });
});

const clientOf = (id: string) => actionService([acceptors.get(id)!.action]) as unknown as FlightClient;

async function open(serviceId: string, dataDir = mkdtempSync(join(dir, serviceId))): Promise<DividedSenders> {
  const services = () =>
    Array.from(acceptors.keys(), (id) => ({ serviceId: id, location: id, metadata: { [partsKey]: '' } }));
  const membership = {
    serviceId,
    services,
    onChange: () => () => {},
  } as unknown as DividedSendersOptions['membership'];
  acceptors.set(
    serviceId,
    await openDividedSenders({ membership, clients: { get: clientOf }, timeoutMs: 1, dataDir, logger }),
  );
  return acceptors.get(serviceId)!;
}

const record = (ageMs: number, acceptor: string, whole = [acceptor]): DividedSender => ({
  sender: 'large',
  usedMs: nowMs - ageMs,
  acceptorIds: [acceptor],
  whole,
});
const tell = (id: string, senders: DividedSender[]) => callAction(clientOf(id), shareDividedSenders, { senders }, {});

it.each([
  [0, record(0, 'y', ['x', 'y'])],
  [hourMs - 1, record(0, 'x', ['x', 'y'])],
  [hourMs, record(0, 'x')],
])('merges records that are %i ms apart alike in both orders', async (ageMs, expected) => {
  const records = [record(0, 'x'), record(ageMs, 'y')];
  for (const [id, order] of Object.entries({ a: records, b: records.toReversed() })) {
    await open(id);
    expect(await tell(id, order)).toEqual([{ senders: [expected] }]);
  }
});

it.each([
  [hourMs - 1, record(hourMs - 1, 'x')],
  [hourMs, record(0, 'x', [])],
  [48 * hourMs - 1, record(0, 'x', [])],
  [48 * hourMs, undefined],
])('after a restart, a record that was used %i ms ago becomes %j', async (ageMs, expected) => {
  const before = await open('a', dir);
  await tell('a', [record(ageMs, 'x')]);
  await before.close();
  expect(await (await open('a', dir)).find('large')).toEqual(expected);
});

it('keeps the 256 most recently used senders', async () => {
  await open('a');
  const senders = Array.from({ length: 257 }, (_, i) => ({ ...record(i, 'x'), sender: `${i}` }));
  expect(await tell('a', senders.toReversed())).toEqual([{ senders: senders.slice(0, 256) }]);
});

it('tells all acceptors which requests of a new sender any of them has stored whole', async () => {
  for (const id of ['a', 'b', 'c']) {
    const senders = await open(id);
    senders.noteWhole('large', id);
    senders.noteWhole('small', 'other');
  }
  acceptors.get('a')!.add('large', ['x']);
  for (const { find } of acceptors.values())
    expect([await find('large'), find('small')]).toEqual([record(0, 'x', ['a', 'b', 'c']), undefined]);
});
