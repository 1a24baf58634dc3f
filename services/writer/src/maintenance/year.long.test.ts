// A year in which rows are committed all the time, with a clock that runs fast.
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { createManifestReader } from '@signaldb/iceberg';
import { sideFileOf } from '@signaldb/tables';
import { openStream, spansOf } from '../testing/acceptor.ts';
import { type DuckDbReader, openDuckDbReader } from '../testing/duckdb.ts';
import { type Harness, openHarness } from '../testing/harness.ts';
import { StoredIndex } from './index/stored-index.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const retentionDays = 30;
const commitsPerDay = 3;
const daysPerRound = 3;

const startMs = Date.UTC(2026, 0, 1);
let nowMs = startMs;
let harness: Harness;
let duckdb: DuckDbReader;
beforeAll(async () => {
  harness = await openHarness({ now: () => nowMs });
  duckdb = await openDuckDbReader();
});
afterAll(async () => {
  await duckdb.close();
  await harness.close();
});

/** What the store holds. */
interface Size {
  readonly objects: number;
  readonly bytes: number;
  readonly snapshots: number;
  readonly manifests: number;
  readonly metadataBytes: number;
}

async function measure(): Promise<Size> {
  let objects = 0;
  let bytes = 0;
  for await (const { size } of harness.store.list('default/')) {
    objects++;
    bytes += size;
  }
  const { metadata, 'metadata-location': location } = await harness.catalog.loadTable('default', 'traces');
  const manifests = await createManifestReader(harness).list(metadata.snapshots.at(-1)!, metadata);
  const { size: metadataBytes } = await harness.store.stat(harness.store.keyOf(location!));
  return { objects, bytes, snapshots: metadata.snapshots.length, manifests: manifests.length, metadataBytes };
}

const withTraceFiles = (uri: string) => [uri, sideFileOf(uri, 'traceFilter')];

/** The keys of all files that the table refers to. */
async function referenced(): Promise<Set<string>> {
  const { metadata, 'metadata-location': location } = await harness.catalog.loadTable('default', 'traces');
  const reader = createManifestReader(harness);
  const uris = new Set([location!, ...metadata['metadata-log'].map((entry) => entry['metadata-file'])]);
  for (const snapshot of metadata.snapshots) {
    uris.add(snapshot['manifest-list']);
    for (const manifest of await reader.list(snapshot, metadata)) {
      uris.add(manifest['manifest-path']);
      for (const { file, status } of await reader.entries(manifest, metadata))
        if (status !== 'deleted') for (const uri of withTraceFiles(file['file-path'])) uris.add(uri);
    }
  }
  const context = { store: harness.store, stopping: new AbortController().signal, now: () => nowMs };
  const indexKeys = await new StoredIndex(context, metadata).usedKeys();
  return new Set([...[...uris].map((uri) => harness.store.keyOf(uri)), ...indexKeys]);
}

it('keeps a table of constant size with all rows that it has to keep', async () => {
  const { client, writer } = await harness.start({
    cutIntervalMs: 100_000_000,
    commitIntervalMs: 100_000_000,
    hotFileGraceMs: 0,
    retention: `*=${retentionDays}d`,
    snapshotsMax: 20,
    snapshotsMin: 2,
    snapshotAgeMsMax: 2 * dayMs,
    deleteGraceMs: 0,
    orphanIntervalMs: 1,
    orphanAgeMsMin: 3 * dayMs,
    compactFilesMin: 4,
  });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  await stream.opened;
  /** The hour of each row, by its LSN. */
  const hours = new Map<number, number>();
  const sizes: Size[] = [];
  let lsn = 0;
  const send = (hour: number) => {
    lsn++;
    hours.set(lsn, hour);
    stream.send(spansOf([lsn], { spans: 1, hour }));
  };
  for (let day = 0; day < 365; day++) {
    for (let commit = 0; commit < commitsPerDay; commit++) {
      nowMs = startMs + day * dayMs + 12 * hourMs + commit * 5000;
      const hour = Math.floor(nowMs / hourMs);
      send(hour);
      if (commit === 0) send(hour - 5 * 24); // late, and within the retention
      if (commit === 1 && day % 7 === 0) send(hour - 2 * retentionDays * 24); // too late
      if (commit === 2 && day % 7 === 0) send(hour + 500 * 24); // from a sender whose clock is wrong
      stream.through(lsn);
      await stream.acknowledged(lsn, 'memory');
      await writer.flush();
    }
    // A writer was killed after an upload.
    if (day % 50 === 0) await harness.store.put(await orphanKey(day), Buffer.from('never committed'));
    nowMs += 3 * hourMs;
    if (day % daysPerRound === 0) await writer.maintain();
    if (day % 30 === 29) sizes.push(await measure());
  }

  await writer.maintain();
  const keptSince = Math.floor((nowMs - retentionDays * dayMs) / hourMs) + 1;
  const now = Math.floor(nowMs / hourMs);
  const rows = await duckdb.query(
    await harness.files('default', 'traces'),
    "select split_part(name, ' of ', 2)::int as lsn from FILES order by lsn",
  );
  const found = new Set(rows.map(([value]) => Number(value)));
  expect(found.size).toBe(rows.length);
  const expected = [...hours].filter(([, hour]) => hour >= keptSince && hour <= now).map(([of]) => of);
  expect(expected.filter((of) => !found.has(of))).toEqual([]);
  // All other rows are from the future, and are kept as long as others, or are from the hour in which the retention ends.
  const others = [...found].filter((of) => !expected.includes(of)).map((of) => hours.get(of)! - now);
  expect(others.filter((hour) => hour <= 0 && hour < keptSince - now - 1)).toEqual([]);
  expect(others.filter((hour) => hour > 0).length).toBeLessThanOrEqual(Math.ceil(retentionDays / 7) + 1);

  const first = sizes.slice(1, 4);
  const last = sizes.slice(-3);
  for (const what of ['objects', 'bytes', 'snapshots', 'manifests', 'metadataBytes'] as const) {
    const most = (of: readonly Size[]) => Math.max(...of.map((size) => size[what]));
    expect({ what, most: most(last) <= most(first) * 1.2 }).toEqual({ what, most: true });
  }

  // After this time, the files that the last commits left behind are old enough to be deleted.
  nowMs += 10 * dayMs;
  await writer.maintain();
  await writer.maintain();
  const wanted = await referenced();
  const stored: string[] = [];
  for await (const { key } of harness.store.list('default/')) stored.push(key);
  expect(stored.filter((key) => !wanted.has(key))).toEqual([]);
  expect([...wanted].filter((key) => !stored.includes(key))).toEqual([]);
}, 600_000);

async function orphanKey(day: number): Promise<string> {
  const { metadata } = await harness.catalog.loadTable('default', 'traces');
  return `${harness.store.keyOf(metadata.location)}/data/time_hour=2026-01-01-00/killed-${day}.parquet`;
}
