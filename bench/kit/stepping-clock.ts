// Steps the clocks of other processes, so that a test needn't wait for days. Give them `nodeFlag`, as `nodeFlags` of `launch`.
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { sum } from '../report.ts';

export interface Step {
  readonly ms: number;
  /** As when a clock is set: timers and `performance.now` don't move, and `ms` may be negative. */
  readonly isWallOnly: boolean;
  /** The real Unix time of the step. */
  readonly atMs: number;
}

export interface SteppingClock extends Disposable {
  readonly nodeFlag: string;
  /** The Unix time in those processes, in milliseconds. It also runs between steps. */
  now(): number;
  /** Resolves when all have moved; wait for that before the next step. A process that starts later catches up. */
  step(ms: number, options?: { readonly isWallOnly: boolean }): Promise<void>;
}

export async function startSteppingClock(): Promise<SteppingClock> {
  const steps: Step[] = [];
  /** With the function that takes the acknowledgement of the current step. */
  const followers = new Map<Socket, () => void>();
  const server = createServer((socket) => {
    followers.set(socket, () => {});
    for (const event of ['data', 'error', 'close']) socket.on(event, () => followers.get(socket)?.());
    socket.on('close', () => followers.delete(socket)).write(`${JSON.stringify(steps)}\n`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    nodeFlag: `--import=${new URL(`stepped-process.ts?${(server.address() as AddressInfo).port}`, import.meta.url)}`,
    now: () => Date.now() + sum(steps.map(({ ms }) => ms)),
    async step(ms, { isWallOnly } = { isWallOnly: false }) {
      const step = { ms, isWallOnly, atMs: Date.now() };
      steps.push(step);
      const sockets = [...followers.keys()];
      for (const socket of sockets) socket.write(`${JSON.stringify([step])}\n`);
      await Promise.all(sockets.map((socket) => new Promise<void>((resolve) => followers.set(socket, resolve))));
    },
    [Symbol.dispose]: () => void server.close(),
  };
}
