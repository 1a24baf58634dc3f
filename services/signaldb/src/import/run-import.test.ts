import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { afterAll, describe, expect, it } from '@jest/globals';
import { writeCheckpoint } from './checkpoint.ts';
import { Progress } from './progress.ts';
import { type ImportOptions, runImport } from './run-import.ts';
import type { Source } from './source.ts';
import { failure, fakeServer } from './testing/fake-server.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-run-import-'));
afterAll(() => rmSync(dir, { recursive: true }));
const [hourMs, dayMs] = [3_600_000, 86_400_000];
const startMs = Math.floor((Date.now() - 10 * dayMs) / hourMs) * hourMs;

/** A source with one row in each hour, and a SignalDB with this retention. */
function setUp(retention: object = {}, own: Partial<Source> = {}) {
  const world = {
    stored: [] as string[],
    output: '',
    deleted: 0,
    rejection: (_row: string): Response | undefined => undefined,
  };
  const target = fakeServer((path, _, body) => {
    if (path === '/api/retention')
      return {
        tables: [
          { table: 'traces', ageMsMax: 1 },
          { table: 'logs', ...retention },
        ],
      };
    if (path === '/api/sql') return { rows: [{ total: world.stored.length - world.deleted }] };
    const row = String(zstdDecompressSync(body));
    return world.rejection(row) ?? world.stored.push(row);
  });
  const source: Source = {
    ...{ noun: 'lines', tables: ['logs'], timeColumn: 'time', write: { path: '/push', contentType: 'text/plain' } },
    async *read(window) {
      const row = String((window.startMs - startMs) / hourMs);
      const findMissing = async () => {
        const rows = world.stored.includes(row) ? 0 : 1;
        return { rows, origins: [[row === '0' ? 'cron' : 'shop', rows] as const], requests: [Buffer.from(row)] };
      };
      yield { notice: 'A notice.' };
      yield { rows: 1, progress: 1, findMissing };
    },
    ...own,
  };
  const stateFile = join(mkdtempSync(join(dir, 'run-')), 'state.json');
  const progress = new Progress({ write: (text) => (world.output += text) });
  const range = { startMs, endMs: startMs + 3 * hourMs, isSelection: false };
  const run = (options: Partial<ImportOptions> = {}) =>
    runImport({
      source,
      target,
      ...range,
      stateFile,
      id: 'a',
      rowsPerSecondMax: undefined,
      dryRun: false,
      progress,
      ...options,
    });
  return { world, run, stateFile };
}

describe('an import', () => {
  it('continues where it has failed, and writes only what is missing', async () => {
    const { world, run, stateFile } = setUp();
    world.stored.push('2');
    world.rejection = (row) => (row === '1' ? failure(403, 'forbidden') : undefined);
    await expect(run()).rejects.toThrow('403');
    world.rejection = () => undefined;
    await run();
    expect([world.stored, existsSync(stateFile)]).toEqual([['2', '0', '1'], false]);
    expect(world.output).toMatch(/continuing at .*3 \(1 written.*SignalDB has all lines of the source.\n$/s);
    expect(world.output.split('A notice.')).toHaveLength(2);
  });

  it('fails with the reason if rows are rejected', async () => {
    const { world, run } = setUp();
    world.rejection = (row) => (row === '0' ? failure(400, 'too long') : undefined);
    await expect(run()).rejects.toThrow(/lacks 1 lines: too long\nMissing lines:\n +1 {2}cron\n/);
  });

  it('names what is missing in a dry run, and writes nothing', async () => {
    const { world, run } = setUp();
    await expect(run({ dryRun: true })).rejects.toThrow(/Missing lines:\n +2 {2}shop\n +1 {2}cron\n/);
    expect(world.stored).toEqual([]);
  });

  it('rejects a start that the source hides', async () => {
    const { run } = setUp(
      {},
      { blindSpots: async () => ({ lookback: { ms: 7 * dayMs, setting: 'max_query_lookback' } }) },
    );
    await expect(run()).rejects.toThrow(/hides lines that are older than 7d.* max_query_lookback, or give --start 2/);
  });

  it('reads a window only when the source shows all of it', async () => {
    const endMs = startMs + hourMs;
    const delayMs = Date.now() - endMs + 100;
    const ages: number[] = [];
    const read: Source['read'] = async function* () {
      ages.push(Date.now() - endMs);
      yield* [];
    };
    await setUp({}, { blindSpots: async () => ({ delayMs }), read }).run({ endMs });
    // A timer may fire a moment early.
    expect(ages[0]).toBeGreaterThan(delayMs - 20);
  });
});

describe('an import of rows that are ten days old', () => {
  const withCondition = (defaultDays: number | undefined, days: number | undefined) => ({
    defaultAgeMsMax: defaultDays && defaultDays * dayMs,
    conditions: [{ condition: 'a = 1', ageMsMax: days && days * dayMs }],
  });

  it.each([
    [{ ageMsMax: 7 * dayMs }, true, /for 7d, so it would delete .* or give --start 2/],
    [withCondition(7, 365), false, /for 7d, except where a = 1, so .* with --match/],
    [withCondition(7, undefined), false, /except where a = 1/],
    [withCondition(7, 8), true, /for 7d, so it would delete/],
  ])('is rejected with the retention %j', async (retention, isSelection, message) => {
    const { world, run } = setUp(retention);
    await expect(run({ isSelection })).rejects.toThrow(message);
    expect(world.stored).toEqual([]);
  });

  it('succeeds if no condition concerns its range', async () => {
    const { world, run } = setUp(withCondition(30, 11));
    await run();
    expect(world.output).toMatch(/has all lines of the source.\n$/);
  });

  it('names a size limit, and fails if rows are gone at its end', async () => {
    const { world, run } = setUp({ bytesMax: 5000 });
    await run();
    expect(world.output).toMatch(/has all lines of the source. .* exceeds 5,000 bytes.\n$/);
    world.deleted = 1;
    await expect(run()).rejects.toThrow(/fewer lines than were imported.* exceeds 5,000 bytes/);
  });

  it('fails if the retention deletes rows that an interrupted run has imported', async () => {
    const { run, stateFile } = setUp();
    const range = { startMs, endMs: startMs + 3 * hourMs, doneMs: startMs + hourMs };
    const counts = { sourceRows: 1, missingRows: 0, expiredRows: 1, problemCount: 0 };
    writeCheckpoint(stateFile, { version: 1, id: 'a', ...range, ...counts, problems: [] });
    await expect(run()).rejects.toThrow("won't keep 1 lines");
  });
});
