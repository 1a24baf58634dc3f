// Most uses of Node's internals fall back silently. These tests fail instead when a new version of Node changes one.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { globSync, readFileSync } from 'node:fs';
import { createServer, get, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { serverFlags } from './server-flags.ts';

const root = join(import.meta.dirname, '..');
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

it('finds no use of internals that DEPENDENCIES.md does not list', () => {
  const internals =
    /\b(_handle|_writeState|_(read|writ)ableState|_httpMessage|setFlagsFromString|measureMemory)\b|process\.binding/;
  const sources = globSync('{packages,packages/*,services}/*/src/**/*.ts', { cwd: root });
  const users = sources.filter(
    (path) => !/\.test\.ts$|\/(testing|node_modules)\//.test(path) && internals.test(read(path)),
  );
  const page = read('DEPENDENCIES.md');
  expect(users).not.toEqual([]);
  expect(users.filter((path) => !page.includes(`(${path})`))).toEqual([]);
});

it("finds a socket's handle and its current response", async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const request = get({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, agent: false });
  const [{ socket }, response] = (await once(server, 'request')) as [IncomingMessage, ServerResponse];
  const { writeQueueSize, readStart, readStop } = Reflect.get(socket, '_handle') ?? {};
  const isCurrent = Reflect.get(socket, '_httpMessage') === response;
  response.end();
  await once(request, 'close');
  expect([writeQueueSize, typeof readStart, typeof readStop, isCurrent]).toEqual([0, 'function', 'function', true]);
});

it.each(['collectGarbage', 'collectInSteps'])(
  "%s frees old objects under the server's flags, without a warning",
  (name) => {
    const program = `
    import * as garbage from './packages/platform/runtime/src/memory/garbage.ts';
    process.on('warning', ({ message }) => console.log(message));
    const kept = [{}];
    const weak = new WeakRef(kept[0]);
    garbage.collectGarbage();
    kept.length = 0;
    await new Promise(setImmediate);
    const alive = setInterval(() => {}, 1);
    await garbage.${name}();
    clearInterval(alive);
    console.log(weak.deref() ? 'kept' : 'freed');`;
    const args = [...serverFlags, '--input-type=module', '--eval', program];
    expect(execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' })).toBe('freed\n');
  },
);

it('survives a collection that discards optimized code during a call of crc32', () => {
  // The code refers to the shape of an object that dies. Flattening the long text then starts a collection.
  const program = `
    const { crc32 } = require('node:zlib');
    const sum = (object, text) => object.x + crc32(text);
    const kept = { x: 1 };
    %PrepareFunctionForOptimization(sum);
    for (let i = 0; i < 20; i++) sum(kept, 'a') + sum({ ['dy' + 'ing']: 1, x: 2 }, 'a');
    %OptimizeFunctionOnNextCall(sum);
    sum(kept, 'a');
    const long = '€'.repeat(4e6);
    for (let i = 0; i < 4; i++) sum(kept, long + i);
    process.stdout.write('survived');`;
  const args = [...serverFlags, '--allow-natives-syntax', '--gc-global', '--retain-maps-for-n-gc=0', '--eval', program];
  expect(execFileSync(process.execPath, args, { encoding: 'utf8' })).toBe('survived');
});

it('creates no context during an incremental collection, which would never end', () => {
  const program = `
    import v8 from 'node:v8';
    import { v8Collector } from './packages/grpc/src/connections/young-garbage.ts';
    import { collectInSteps } from './packages/platform/runtime/src/memory/garbage.ts';
    const contexts = () => v8.getHeapStatistics().number_of_native_contexts;
    collectInSteps();
    const before = contexts();
    v8Collector();
    new ReadableStream().getReader().releaseLock();
    process.stdout.write(String(contexts() - before));
    process.exit();`;
  const args = ['--input-type=module', '--eval', program];
  expect(execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' })).toBe('0');
});

it('knows each place where Node.js creates a context', () => {
  // The contexts of DTLS are OpenSSL's.
  const program = `
    for (const [name, source] of Object.entries(process.binding('natives')))
      if (!/^vm$|repl|test_runner|dtls/.test(name))
        for (const line of String(source).split('\\n'))
          if (/(runInNewContext|createContext)[(][^)]/.test(line)) console.log(name, line.match(/\\w+/)[0]);`;
  const places = execFileSync(process.execPath, ['--no-deprecation', '--eval', program], { encoding: 'utf8' });
  // Only the mocks of node:test use the first one. collectInSteps creates the second one before it measures.
  expect(places.trim().split('\n')).toEqual(['internal/util getStructuredStackImpl', 'internal/util internalGlobal']);
});

it("loads modules with Node, and not in Jest's sandbox", () => {
  expect(globSync('package.json', { cwd: root })).toBeInstanceOf(Array);
});
