import { describe, expect, it } from '@jest/globals';
import { behindInAnyTable, type LogBehind, type OpenedLog } from '@signaldb/protocol';
import { exampleService } from '../testing/example-service.ts';
import type { Command, Outcome } from './command.ts';
import { reduce } from './reduce.ts';
import { type FlowState, initialState, type LogRecord } from './state.ts';
import { stateFromJson, stateToJson } from './state-json.ts';

const register = (serviceId: string): Command => ({ type: 'register', info: exampleService(serviceId), atMs: 1 });
const health = (serviceId: string, epoch: number, healthy: boolean): Command => ({
  type: 'set-health',
  serviceId,
  epoch,
  healthy,
});
const open = (nextLsn: number): Command => ({ type: 'open-log', logId: 'l', acceptorId: 'a', nextLsn });
const assign = (behind?: LogBehind | null): Command => ({
  type: 'assign-log',
  logId: 'l',
  acceptorId: 'a',
  writerId: 'w',
  renew: true,
  ...(behind !== undefined && { behind }),
});
const report = (behind: LogBehind | null, writerHasRows = true): Command => ({
  type: 'report-log',
  logId: 'l',
  epoch: 1,
  behind,
  writerHasRows,
});
const drain = (onlyInSync = false): Command => ({ type: 'drain-log', logId: 'l', epoch: 1, onlyInSync });
const giveUp = (epoch = 1): Command => ({ type: 'give-up-log', logId: 'l', epoch });
const orders: LogBehind = { tables: [{ tenant: 't', table: 'orders' }], rows: 5, bytes: 50, sinceMs: 7 };

/** Acceptor `a` has epoch 1, writer `w` epoch 2. */
function run(...commands: Command[]): { state: FlowState; log: LogRecord | undefined; last: unknown } {
  let state = initialState;
  let outcome: Outcome = { ok: true, value: undefined };
  for (const command of [register('a'), register('w'), ...commands]) [state, outcome] = reduce(state, command);
  return { state, log: state.logs.get('l'), last: outcome.ok ? outcome.value : outcome.code };
}

describe('opening a log', () => {
  it('reserves log sequence numbers that were never used, whatever the disk says', () => {
    const first = run(open(1)).last as OpenedLog;
    expect(first).toMatchObject({ firstLsn: 1, epoch: 0 });
    const restored = run(open(1), open(1)).last as OpenedLog;
    expect(restored.firstLsn).toBe(first.lastLsn + 1);
    const ahead = run(open(1), assign(null), open(2 ** 40)).last as OpenedLog;
    expect(ahead).toMatchObject({ firstLsn: 2 ** 40, epoch: 1 });
  });

  it('makes it known, with nothing that readers need to ask for', () => {
    expect(run(open(1)).log).toMatchObject({ writerId: '', epoch: 0, drained: true, behind: null });
    expect(run({ ...open(1), acceptorId: 'x' } as Command).last).toBe('NOT_FOUND');
  });
});

describe('what a log is behind with', () => {
  it.each<[string, Command[], Partial<LogRecord>]>([
    ['is any table after an assignment of an older acceptor', [assign()], { behind: behindInAnyTable }],
    ['is what the acceptor says', [assign(orders)], { behind: orders }],
    ['is nothing once it is reported so', [assign(orders), report(null)], { behind: null, drained: false }],
    ['began when it was first reported', [assign(orders), report({ ...orders, sinceMs: 99 })], { behind: orders }],
    ['needs no writer that has no rows', [assign(null), report(orders, false)], { writerHasRows: false }],
    ['brings a drained log back', [assign(null), drain(), report(orders)], { behind: orders, drained: false }],
    ['stays when an older epoch reports', [assign(null), assign(orders), report(null)], { behind: orders }],
    ['keeps a writer from draining it', [assign(orders), drain(true)], { behind: orders, drained: false }],
    ['ends when its acceptor drains it', [assign(orders), drain()], { behind: null, drained: true }],
  ])('%s', (_what, commands, log) => {
    expect(run(...commands).log).toMatchObject(log);
  });

  it('is any table in a snapshot of an older version', () => {
    const { state } = run(assign(null));
    const older = JSON.parse(stateToJson(state));
    delete older.logs[0][1].behind;
    delete older.logs[0][1].reservedLsn;
    delete older.logs[0][1].writerHasRows;
    expect(stateFromJson(JSON.stringify(older)).logs.get('l')).toMatchObject({
      behind: behindInAnyTable,
      reservedLsn: 0,
      writerHasRows: true,
    });
  });
});

describe('giving a log up', () => {
  it.each<[string, Command[], unknown, Partial<LogRecord>]>([
    ['is rejected while its acceptor lives', [assign(orders), giveUp()], 'FAILED_PRECONDITION', { behind: orders }],
    ['is rejected at another epoch', [assign(orders), health('a', 1, false), giveUp(7)], 'FAILED_PRECONDITION', {}],
    [
      'leaves what the writer has received to the writer',
      [assign(orders), report(orders), health('a', 1, false), giveUp()],
      undefined,
      { behind: null, drained: false },
    ],
    [
      'drains it at once where the writer is gone',
      [assign(orders), health('a', 1, false), { type: 'unregister', serviceId: 'w' }, giveUp()],
      undefined,
      { behind: null, drained: true },
    ],
    [
      'drains it at once where the writer was started again',
      [assign(orders), report(orders), health('a', 1, false), register('w'), giveUp()],
      undefined,
      { behind: null, drained: true },
    ],
    [
      'drains it when it is said again',
      [assign(orders), report(orders), health('a', 1, false), giveUp(), giveUp()],
      undefined,
      { behind: null, drained: true },
    ],
  ])('%s', (_what, commands, last, log) => {
    const ended = run(...commands);
    expect(ended.last).toEqual(last);
    expect(ended.log).toMatchObject(log);
  });
});
