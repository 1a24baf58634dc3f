import { describe, expect, it, jest } from '@jest/globals';
import { recordKind } from '../journal/journal-record.ts';
import { initialState } from '../state/state.ts';
import { stateToJson } from '../state/state-json.ts';
import { exampleService } from '../testing/example-service.ts';
import { ReplicatedState } from './replicated-state.ts';

const register = (id: string) => ({ type: 'register', info: exampleService(id), atMs: 1 });

function filled(): ReplicatedState {
  const state = new ReplicatedState();
  state.apply(state.record(recordKind.command, register('w')));
  state.apply(state.record(recordKind.metadataFile, { name: '00001-a.metadata.json' }));
  state.apply(state.servingEntry({ id: 'one', grpcPort: 1, httpPort: 2 }));
  return state;
}

describe('ReplicatedState', () => {
  it('is the same on a node that was sent a snapshot', () => {
    const one = filled();
    const other = new ReplicatedState();
    other.restore(one.snapshot());
    expect(stateToJson(other.flow)).toBe(stateToJson(one.flow));
    expect(other.flow.services.has('w')).toBe(true);
    expect([...other.announcedFiles]).toEqual(['00001-a.metadata.json']);
    expect(other.serving).toEqual({ id: 'one', grpcPort: 1, httpPort: 2 });
    expect(other.snapshot()).toEqual(one.snapshot());
  });

  it('takes over a former state only while it is empty itself, also after a snapshot', () => {
    const former = filled().flow;
    const state = new ReplicatedState();
    state.restore(state.snapshot());
    state.apply(state.takeOverEntry(former));
    expect(stateToJson(state.flow)).toBe(stateToJson(former));
    state.apply(state.takeOverEntry(initialState));
    expect(stateToJson(state.flow)).toBe(stateToJson(former));
  });

  it('has a clock that is ahead of every entry, also of a node whose own clock is ahead', () => {
    const state = new ReplicatedState();
    const atMs = Date.now() + 3_600_000;
    const entry = { kind: recordKind.command, atMs, content: register('w') };
    state.apply(Buffer.from(JSON.stringify(entry)));
    expect(state.now()).toBeGreaterThan(atMs);
    const next = new ReplicatedState();
    next.restore(state.snapshot());
    expect(next.now()).toBeGreaterThan(atMs);
  });

  it('has a clock that its own entries don’t change', () => {
    const stoppedClock = jest.spyOn(performance, 'now').mockReturnValue(1000);
    try {
      const state = new ReplicatedState();
      const beforeMs = state.now();
      for (let i = 0; i < 100; i++) state.apply(state.record(recordKind.metadataFile, { name: 'a' }));
      expect(state.now()).toBe(beforeMs);
    } finally {
      stoppedClock.mockRestore();
    }
  });

  it('rejects entries of a newer version', () => {
    const state = new ReplicatedState();
    expect(() => state.apply(state.record(99, {}))).toThrow('a record of kind 99');
    expect(() => state.apply(state.record(recordKind.command, { type: 'fly' }))).toThrow('fly');
  });
});
