import { expect, it } from '@jest/globals';
import { unusedExports } from './unused-exports.ts';

const source = (path: string, text: string) => ({ path, text });
const lock = 'export function lock() {}\n';
/** Without a caller, a package counts as new. */
const caller = source('services/writer/src/log.ts', "import { openLog } from '@signaldb/wal';");

it.each<[string, ReturnType<typeof source>[], string[]]>([
  [
    'used by another file',
    [source('packages/wal/src/lock.ts', lock), source('services/writer/src/main.ts', 'lock();')],
    [],
  ],
  [
    'used by an index itself',
    [
      source('packages/wal/src/lock.ts', lock),
      source('packages/wal/src/index.ts', "import { lock } from './lock.ts';\nexport const all = [lock];"),
    ],
    [],
  ],
  [
    'used nowhere, though an index exports it and a comment names it',
    [
      source('packages/wal/src/lock.ts', `${lock}// lock\n/* lock */`),
      source('packages/wal/src/index.ts', "export { lock } from './lock.ts';"),
    ],
    ['packages/wal/src/lock.ts: nothing else uses lock; remove it'],
  ],
  [
    'used by its own file alone',
    [source('packages/wal/src/lock.ts', `${lock}lock();`)],
    ['packages/wal/src/lock.ts: nothing else uses lock; remove its "export"'],
  ],
  [
    'used by tests alone',
    [source('packages/wal/src/lock.ts', lock), source('packages/wal/src/lock.test.ts', 'lock();')],
    ['packages/wal/src/lock.ts: only tests use lock; remove it, or move it to a directory "testing"'],
  ],
  [
    'used by its own file, and tested by itself',
    [source('packages/wal/src/lock.ts', `${lock}lock();`), source('packages/wal/src/lock.test.ts', 'lock();')],
    [],
  ],
  [
    'part of a published package',
    [
      source('packages/flight/src/lock.ts', lock),
      source('packages/flight/src/index.ts', "export { lock } from './lock.ts';"),
    ],
    [],
  ],
])('an export that is %s', (_, sources, faults) => {
  expect(unusedExports([...sources, caller])).toEqual(faults);
});

it('leaves a package alone that nothing imports yet', () => {
  expect(unusedExports([source('packages/wal/src/lock.ts', lock)])).toEqual([]);
});
