// Imported before anything else. It replaces what differs between two runs: clocks stand still, no timer fires, random
// numbers have a seed, and the disk is empty. So a service works only on what a request asks for.
import crypto from 'node:crypto';
import fs from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { Socket } from 'node:net';
import os from 'node:os';
import timers from 'node:timers';
import { createRandom } from '../../../bench/shop/random.ts';

const nowMs = Date.parse('2026-01-01T00:30:00Z');
Date.now = () => nowMs;
globalThis.Date = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length > 0 ? args : [nowMs], newTarget),
});
performance.now = () => 1000;
performance.eventLoopUtilization = () => ({ idle: 0, active: 0, utilization: 0 });
process.hrtime = Object.assign((): [number, number] => [0, 0], { bigint: () => 0n });
process.cpuUsage = process.threadCpuUsage = () => ({ user: 0, system: 0 });

const neverMs = 2 ** 31 - 1;
/** Such a short pause only gives other tasks a turn. */
const yieldMsMax = 2;
/** Starting services poll for each other, with pauses up to this long. */
const pollMsMax = 1000;
let isStarting = true;
const { setTimeout: startTimer } = timers;
const { setTimeout: sleep, setImmediate: nextTurn } = timers.promises;
function stoppedTimer(): NodeJS.Timeout {
  const timer = startTimer(() => {}, neverMs).unref();
  timer.ref = () => timer;
  return timer;
}
for (const owner of [globalThis, timers]) Object.assign(owner, { setTimeout: stoppedTimer, setInterval: stoppedTimer });
Object.assign(timers.promises, {
  setTimeout(ms = 0, value?: unknown, options?: object) {
    if (ms <= yieldMsMax) return nextTurn(value, options);
    const isReal = isStarting && ms <= pollMsMax;
    return sleep(isReal ? ms : neverMs, value, { ...options, ref: isReal });
  },
});
AbortSignal.timeout = () => new AbortController().signal;
Socket.prototype.setTimeout = function () {
  return this;
};

const random = createRandom(1);
let jitter = createRandom(2);
function fill<View extends ArrayBufferView>(view: View): View {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
  for (let i = 0; i < bytes.length; i++) bytes[i] = random.between(0, 255);
  return view;
}
const randomBytes = (size: number) => fill(Buffer.alloc(size));
const randomUUID = () =>
  randomBytes(15)
    .toString('hex')
    .replace(/(.{8})(.{4})(.{3})(.{3})/, '$1-$2-4$3-8$4-');
Math.random = () => jitter.next();
Object.assign(crypto, { randomBytes, randomUUID });
Object.assign(globalThis.crypto, { getRandomValues: fill, randomUUID });

/** Otherwise, the garbage collector would decide what a cache has. */
class StrongRef {
  readonly deref: () => object;
  constructor(target: object) {
    this.deref = () => target;
  }
}
Object.assign(globalThis, { WeakRef: StrongRef });
Object.assign(fs, { statfs: async () => ({ bsize: 4096, blocks: 2 ** 28, bavail: 2 ** 28 }) });
Object.assign(os, { availableParallelism: () => 2, hostname: () => 'localhost' });
syncBuiltinESMExports();

/** From now on, no pause ends. Random numbers don't depend on how often the services have polled. */
export function endStartup(): void {
  isStarting = false;
  jitter = createRandom(2);
}
