import { describe, expect, it } from '@jest/globals';
import { createProbe } from './probe.ts';

describe('createProbe', () => {
  it('runs once for all who ask within the interval', async () => {
    let runs = 0;
    const probe = createProbe(() => void runs++, { intervalMs: 60_000 });
    await Promise.all([probe.check(), probe.check()]);
    expect(await probe.check()).toBeUndefined();
    expect(runs).toBe(1);
  });

  it('runs a first failure once more before it reports it', async () => {
    const results = [undefined, 'lost', undefined, 'away', 'still away', 'away again', undefined];
    const probe = createProbe(async () => results.shift(), { intervalMs: 0, againAfterMs: 1 });
    const seen = [];
    for (let i = 0; i < 5; i++) seen.push(await probe.check());
    expect(seen).toEqual([undefined, undefined, 'still away', 'away again', undefined]);
    expect(results).toEqual([]);
  });

  it.each<[string, () => string | Promise<string>, string]>([
    ['rejects', () => Promise.reject(new Error('refused')), 'refused'],
    [
      'throws',
      () => {
        throw new Error('broken');
      },
      'broken',
    ],
    ['hangs', () => new Promise(() => {}), 'no response within 5 ms'],
  ])('reports a check that %s', async (_name, check, reason) => {
    const probe = createProbe(check, { timeoutMs: 5, againAfterMs: 1 });
    expect(await probe.check()).toBe(reason);
    expect(probe.last).toBe(reason);
  });

  it('names what did not answer', async () => {
    const probe = createProbe(() => new Promise(() => {}), { subject: 'the store', timeoutMs: 5, againAfterMs: 1 });
    expect(await probe.check()).toBe('the store did not answer within 5 ms');
  });
});
