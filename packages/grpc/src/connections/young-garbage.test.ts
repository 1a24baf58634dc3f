import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import v8 from 'node:v8';
import vm from 'node:vm';
import { expect, it } from '@jest/globals';
import { bytesService, frame, rawCall, startServer, until } from '../testing/test-server.ts';
import { BytePacer, pacerOf, youngGarbageCollector } from './young-garbage.ts';

it('youngGarbageCollector collects without a global function', () => {
  // This process runs with --expose-gc.
  const program = "require('./young-garbage.ts').youngGarbageCollector()(); typeof gc";
  expect(execFileSync(process.execPath, ['-p', program], { cwd: import.meta.dirname, encoding: 'utf8' })).toBe(
    'undefined\n',
  );
});

it('youngGarbageCollector leaves out the first collection after one of the whole heap', async () => {
  const collect = youngGarbageCollector();
  const usedBytes = () =>
    v8.getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space')!.space_used_size;
  /** Creates garbage, and tells whether it is collected. */
  const collects = () => {
    const before = usedBytes();
    let last: object = {};
    for (let i = 0; i < 50_000; i++) last = { i };
    const garbage = usedBytes() - before;
    collect();
    expect(last).toEqual({ i: 49_999 });
    return usedBytes() < before + garbage / 2;
  };
  // After the second call, none is left out because of an earlier collection.
  collect();
  collect();
  expect(collects()).toBe(true);
  (vm.runInNewContext('gc') as () => void)();
  await until(() => !collects(), 'one is left out');
  expect(collects()).toBe(true);
});

it('servers with the same function count together', () => {
  let calls = 0;
  const collect = () => calls++;
  pacerOf(collect).count(3 << 20);
  pacerOf(() => {}).count(3 << 20);
  expect(calls).toBe(0);
  pacerOf(collect).count(1 << 20);
  expect(calls).toBe(1);
});

it('BytePacer calls back after so many bytes, again and again', () => {
  let calls = 0;
  const pacer = new BytePacer(100, () => calls++);
  for (const bytes of [50, 49]) pacer.count(bytes);
  expect(calls).toBe(0);
  for (const bytes of [1, 99, 1, 1000]) pacer.count(bytes);
  expect(calls).toBe(3);
});

it('a server collects after each 256 connections', async () => {
  let calls = 0;
  const test = await startServer({}, { collectGarbage: () => calls++ });
  for (let i = 0; i < 520; i++) {
    const socket = connect(test.port, '127.0.0.1');
    await once(socket, 'connect');
    socket.destroy();
  }
  await test.stop();
  expect(calls).toBe(2);
});

it('a server collects after each 4 MiB', async () => {
  let calls = 0;
  const test = await startServer({}, { collectGarbage: () => calls++ });
  await rawCall(test.port, [frame(Buffer.alloc(40 << 20))], { ':path': bytesService.upload.path });
  await test.stop();
  expect([4, 5]).toContain(Math.round(calls / 2));
});
