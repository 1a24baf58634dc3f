import { describe, expect, it } from '@jest/globals';
import { ClusterClock } from './cluster-clock.ts';

/** The control plane's clock shows this when ours is at 0. */
const originMs = 5_000_000;

describe('the cluster’s clock', () => {
  it('is unknown at first', async () => {
    const clock = new ClusterClock(() => 10);
    expect(clock.now()).toBe(0);
    clock.learn(originMs + 5, { beganMs: 5, endedMs: 5 });
    await clock.known;
    expect(clock.now()).toBe(originMs + 11);
  });

  it('is never behind the control plane’s, and as exact as the shortest call', () => {
    let elapsedMs = 0;
    const clock = new ClusterClock(() => elapsedMs);
    const ahead: number[] = [];
    for (const [beganMs, readMs, endedMs] of [
      [100, 180, 190],
      [200, 201, 260],
      [300, 300, 301],
      [400, 499, 500],
    ] as const) {
      clock.learn(originMs + readMs, { beganMs, endedMs });
      elapsedMs = endedMs;
      ahead.push(clock.now() - originMs - elapsedMs);
    }
    expect(ahead).toEqual([81, 2, 1, 1]);
  });

  it.each([3_600_000, -3_600_000])('follows a control plane whose clock changed by %d ms', (stepMs) => {
    const clock = new ClusterClock(() => 30);
    clock.learn(originMs + 10, { beganMs: 10, endedMs: 12 });
    clock.learn(originMs + stepMs + 20, { beganMs: 20, endedMs: 22 });
    expect(clock.now()).toBe(originMs + stepMs + 31);
  });
});
