import { describe, expect, it } from '@jest/globals';
import { isRecovered } from '@signaldb/protocol';
import { exampleService } from '../testing/example-service.ts';
import type { Command, Outcome } from './command.ts';
import { reduce } from './reduce.ts';
import { type FlowState, initialState, type LogRecord } from './state.ts';

const register = (serviceId: string): Command => ({ type: 'register', info: exampleService(serviceId), atMs: 1 });
const open = (acceptorId: string): Command => ({ type: 'open-log', logId: 'l', acceptorId, nextLsn: 1 });
const assign = (acceptorId: string): Command => ({
  type: 'assign-log',
  logId: 'l',
  acceptorId,
  writerId: 'w',
  renew: true,
  behind: null,
});
const copy = (holders: readonly string[], copiesEpoch = 0, acceptorId = 'a'): Command => ({
  type: 'copy-log',
  logId: 'l',
  acceptorId,
  copiesEpoch,
  holders,
});
const offer = (holderId: string, lastLsn: number, copiesEpoch = 1): Command => ({
  type: 'offer-copy',
  logId: 'l',
  holderId,
  copiesEpoch,
  lastLsn,
});
/** The acceptor's lease has ended. */
const lost: Command = { type: 'set-health', serviceId: 'a', epoch: 1, healthy: false };
const drain = (onlyInSync: boolean): Command => ({ type: 'drain-log', logId: 'l', epoch: 1, onlyInSync });

function applied(state: FlowState, commands: readonly Command[]): { log: LogRecord; last: unknown } {
  let outcome: Outcome = { ok: true, value: undefined };
  for (const command of commands) [state, outcome] = reduce(state, command);
  return { log: state.logs.get('l')!, last: outcome.ok ? outcome.value : outcome.code };
}

/** The log `l` of acceptor `a` is with the writer `w`. */
const run = (...commands: Command[]) =>
  applied(initialState, [...['a', 'b', 'c', 'w'].map(register), open('a'), assign('a'), ...commands]);

describe('copies of a log', () => {
  it('are on record under an epoch that rises, so that a delayed request changes nothing', () => {
    expect(run(copy(['b', 'c']))).toMatchObject({ last: 1, log: { copies: { holders: ['b', 'c'], epoch: 1 } } });
    expect(run(copy(['b']), copy(['c'])).last).toBe('ABORTED');
    expect(run(copy(['b']), copy(['c'], 1))).toMatchObject({ last: 2, log: { copies: { holders: ['c'] } } });
    expect(run(copy(['c'], 0, 'b')).last).toBe('FAILED_PRECONDITION');
    expect(run(lost, copy(['c'])).last).toBe('FAILED_PRECONDITION');
  });

  it('are no longer needed when the acceptor has got everything committed, but a writer can’t tell that', () => {
    expect(run(copy(['b', 'c']), drain(true)).log).toMatchObject({ drained: true, copies: { holders: ['b', 'c'] } });
    expect(run(copy(['b', 'c']), drain(false)).log).toMatchObject({ drained: true, copies: { holders: [] } });
    expect(run(copy(['b']), drain(true), drain(false)).log).toMatchObject({ drained: true, copies: { holders: [] } });
  });

  it.each<[string, Command[], string]>([
    ['two of two, and the longest wins', [copy(['b', 'c']), lost, offer('b', 7), offer('c', 9)], 'c'],
    ['one of one', [copy(['b']), lost, offer('b', 7)], 'b'],
    ['not one of two', [copy(['b', 'c']), lost, offer('b', 7)], 'a'],
    ['not one of two that offers twice', [copy(['b', 'c']), lost, offer('b', 7), offer('b', 7)], 'a'],
    ['none while the acceptor is healthy', [copy(['b']), offer('b', 7)], 'a'],
    ['none of an earlier epoch', [copy(['b']), copy(['b'], 1), lost, offer('b', 7, 1)], 'a'],
    ['none of an acceptor that isn’t on record', [copy(['b']), lost, offer('c', 7)], 'a'],
    ['also after the writer has drained the log', [copy(['b']), drain(true), lost, offer('b', 7)], 'b'],
    [
      'again if its holder is lost too',
      [copy(['b', 'c']), lost, offer('b', 7), offer('c', 7), { ...lost, serviceId: 'b', epoch: 2 }, offer('c', 7, 2)],
      'c',
    ],
    [
      'not a shorter one if its holder is lost too',
      [copy(['b', 'c']), lost, offer('b', 7), offer('c', 6), { ...lost, serviceId: 'b', epoch: 2 }, offer('c', 6, 2)],
      'b',
    ],
    [
      'a shorter one if its holder is lost too, and an operator gives up the rest',
      [
        ...[copy(['b', 'c']), lost, offer('b', 7), offer('c', 6)],
        ...[{ ...lost, serviceId: 'b', epoch: 2 }, offer('c', 6, 2)],
        { type: 'give-up-log', logId: 'l', epoch: 1 },
      ],
      'c',
    ],
    [
      'an old one of an acceptor that isn’t on record, if an operator gives up what it lacks',
      [copy(['b']), copy([], 1), lost, offer('b', 7, 2), { type: 'give-up-log', logId: 'l', epoch: 1 }],
      'b',
    ],
    [
      'another one that is as long, if the first holder can’t recover the log',
      [copy(['b', 'c']), lost, offer('b', 7), offer('c', 7), offer('c', 7, 2), offer('b', 7, 2)],
      'c',
    ],
    [
      'not a shorter one, if the first holder can’t recover the log',
      [copy(['b', 'c']), lost, offer('b', 7), offer('c', 6), offer('c', 6, 2), offer('b', 7, 2)],
      'b',
    ],
    [
      'the first one again, if the second holder can’t recover the log either',
      [
        ...[copy(['b', 'c']), lost, offer('b', 7), offer('c', 7), offer('c', 7, 2), offer('b', 7, 2)],
        ...[offer('b', 7, 3), offer('c', 7, 3)],
      ],
      'b',
    ],
    [
      'one of two, if an operator gives up what it may lack',
      [copy(['b', 'c']), lost, offer('b', 7), { type: 'give-up-log', logId: 'l', epoch: 1 }],
      'b',
    ],
  ])('take the place of a lost acceptor: %s', (_what, commands, acceptorId) => {
    const { log } = run(...commands);
    expect(log.acceptorId).toBe(acceptorId);
    expect(isRecovered(log)).toBe(acceptorId !== 'a');
  });

  it('are deleted only when everything in them is committed', () => {
    const drained = run(copy(['b']), drain(false), lost, offer('b', 7));
    expect(drained).toMatchObject({ last: 'ALREADY_EXISTS', log: { drained: true } });
  });

  describe('after the control plane was restored from a backup', () => {
    /** The backup was made before there were copies, when everything was committed. */
    const restored: LogRecord = { ...run(drain(false)).log, isRestored: true, recoveredLsn: 3 };
    const after = (log: LogRecord | undefined, ...commands: Command[]) =>
      applied({ ...initialState, logs: new Map(log && [['l', log]]) }, [...['b', 'c'].map(register), ...commands]);

    it.each([
      ['has an old record of the log', restored],
      ['doesn’t know the log', undefined],
    ])('are recovered one after the other, as far as they have more, if it %s', (_what, log) => {
      const first = after(log, offer('b', 7, 0));
      expect(first.log).toMatchObject({ acceptorId: 'b', drained: false, recoveredLsn: 7 });
      const longer = after(log, offer('b', 7, 0), offer('c', 9, 1));
      expect(longer.log).toMatchObject({ acceptorId: 'c', recoveredLsn: 9 });
      const done = { type: 'drain-log', logId: 'l', epoch: first.log.epoch } as const;
      expect(after(log, offer('b', 7, 0), done, offer('c', 7, 1)).last).toBe('ALREADY_EXISTS');
      const later = after(log, offer('b', 7, 0), done, offer('c', 9, 1));
      expect(later.log).toMatchObject({ acceptorId: 'c', drained: false, recoveredLsn: 9 });
    });

    it('are recovered too if the backup was a copy of the directory, which doesn’t say that it is old', () => {
      const { log } = after({ ...restored, isRestored: false }, offer('b', 7, 5));
      expect(log).toMatchObject({ acceptorId: 'b', copies: { epoch: 6 } });
    });

    it('count as before once the log’s acceptor is back', () => {
      expect(after(restored, register('a'), open('a')).log.isRestored).toBe(false);
    });
  });

  it('give the log back to its own acceptor, if that has all that they have', () => {
    const back: Command = { type: 'open-log', logId: 'l', acceptorId: 'a', nextLsn: 8 };
    const { log } = run(copy(['b', 'c']), lost, offer('b', 7), offer('c', 6), register('a'), back);
    expect(log).toMatchObject({ acceptorId: 'a', drained: false, copies: { holders: ['b', 'c'], epoch: 3 } });
    expect(isRecovered(log)).toBe(false);
    // The holder doesn't know yet that the acceptor has its log again.
    const recovery = [copy(['b']), lost, offer('b', 7), assign('b'), register('a'), back];
    expect(run(...recovery, assign('b')).last).toBe('FAILED_PRECONDITION');
    expect(run(...recovery, { type: 'drain-log', logId: 'l', epoch: 2 }).last).toBe('FAILED_PRECONDITION');
  });

  it('otherwise keep the log from its own acceptor until everything in them is committed', () => {
    const recovered = [copy(['b']), lost, offer('b', 7), register('a')];
    for (const command of [open('a'), assign('a'), copy([], 2)])
      expect(run(...recovered, command).last).toBe('FAILED_PRECONDITION');
    expect(run(...recovered, assign('b')).last).toBe(2);
    const done: Command = { type: 'drain-log', logId: 'l', epoch: 2 };
    const { log } = run(...recovered, assign('b'), done, open('a'));
    expect(log).toMatchObject({ acceptorId: 'a', drained: true, copies: { holders: [] } });
  });
});
