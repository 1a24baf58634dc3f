// An Iceberg table with a copy of the real hour in each hour, up to the end of the present one.
import { readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import {
  currentSchema,
  type DataFile,
  defaultSpec,
  serializeTableMetadata,
  type TableMetadata,
  writeManifestList,
} from '@signaldb/iceberg';
import { type ByteReader, bytesReader } from '@signaldb/parquet';
import { hourMs } from '@signaldb/side-files/day-index';
import { indexIdOf, traceIndexProperty } from '@signaldb/side-files/trace-index';
import { writeManifest } from '../../../packages/storage/iceberg/src/manifests/manifest.ts';
import { describeManifest, type ManifestFile } from '../../../packages/storage/iceberg/src/manifests/manifest-list.ts';
import { partitionColumns } from '../../../packages/storage/iceberg/src/metadata/partition-spec.ts';
import { storeEnvOf } from '../../slow-proxy.ts';
import { keptFile } from '../hour/kept.ts';
import { changedBound, changeOf, dayOf } from './changes.ts';
import { fileContent } from './content.ts';
import { copyOfDataFile } from './data-file.ts';
import { type ListedFile, serveIndex } from './day-index.ts';
import type { Original, OriginalFile } from './original.ts';
import { hoursFrom, type RollUps } from './roll-ups.ts';
import { copyOfSideFile } from './side-files.ts';

export interface CopiedTable {
  readonly original: Original;
  readonly rollUps: readonly RollUps[];
  readonly metadataLocation: string;
  /** Undefined unless the key is that of one of its objects. */
  open(key: string): Promise<ByteReader | undefined> | undefined;
  /** What an object of its index is. */
  titleOf(key: string): string | undefined;
}

/** Commits leave between 256 and 512 files in a manifest. */
const filesPerManifest = 384;
const snapshotId = 1;

const locationOf = ({ metadata }: Original): string =>
  `${storeEnvOf(0).SIGNALDB_STORE_URL}/default/${basename(metadata.location)}`;

/** The hour replaces the first eight digits of the file's UUID. */
const uriOf = (original: Original, { name }: OriginalFile, hour: number): string =>
  `${locationOf(original)}/data/${String(hour).padStart(8, '0')}${name.slice(8)}`;

async function manifestOf(original: Original, hours: readonly number[], path: string): Promise<ManifestFile> {
  const [schema, spec] = [currentSchema(original.metadata), defaultSpec(original.metadata)];
  const changes = new Map(schema.fields.map(({ id, name }) => [id, changeOf(name)]));
  const entryOf = (real: OriginalFile, hour: number) => {
    // The bounds of pods are left out, because they end within the part that changes.
    const changed = (bounds: DataFile['lower-bounds']) =>
      new Map(
        [...bounds!]
          .filter(([id]) => changes.get(id) !== 'pod')
          .map(([id, bound]) => [id, changedBound(bound, changes.get(id), { hour, movedHours: hour - original.hour })]),
      );
    const file: DataFile = {
      ...real.entry,
      'file-path': uriOf(original, real, hour),
      'file-size-in-bytes': real.layout.places.fileBytes,
      partition: [hour],
      'lower-bounds': changed(real.entry['lower-bounds']),
      'upper-bounds': changed(real.entry['upper-bounds']),
    };
    return {
      status: 'added',
      'snapshot-id': snapshotId,
      'sequence-number': null,
      'file-sequence-number': null,
      file,
    } as const;
  };
  const described = await keptFile(`${path}.entry`, async () => {
    const entries = hours.flatMap((hour) => original.files.map((file) => entryOf(file, hour)));
    const { size: length } = fileContent(await keptFile(path, () => writeManifest({ schema, spec, entries })));
    const uri = `${locationOf(original)}/metadata/${basename(path)}`;
    const partition = partitionColumns(spec, schema);
    return serialize(
      describeManifest({ path: uri, length, specId: spec['spec-id'], content: 'data', snapshotId, partition, entries }),
    );
  });
  return deserialize(await readFile(described));
}

function metadataOf(original: Original, hours: number, listName: string, rootName: string): TableMetadata {
  const { metadata, files, rows } = original;
  const location = locationOf(original);
  const summary = {
    operation: 'append',
    'total-records': `${hours * rows}`,
    'total-data-files': `${hours * files.length}`,
    'total-files-size': `${hours * files.reduce((sum, { layout }) => sum + layout.places.fileBytes, 0)}`,
    'total-delete-files': '0',
    'total-position-deletes': '0',
    'total-equality-deletes': '0',
  } as const;
  const made = { 'snapshot-id': snapshotId, 'timestamp-ms': metadata['last-updated-ms'] };
  return {
    ...metadata,
    location,
    properties: { ...metadata.properties, [traceIndexProperty]: rootName },
    'current-snapshot-id': snapshotId,
    snapshots: [{ ...made, 'sequence-number': 1, 'manifest-list': `${location}/metadata/${listName}`, summary }],
    'snapshot-log': [made],
    'metadata-log': [],
    refs: { main: { 'snapshot-id': snapshotId, type: 'branch' } },
  };
}

const listedFilesOf = (original: Original, hour: number): ListedFile[] =>
  original.files.map((file) => ({
    id: indexIdOf(uriOf(original, file, hour)),
    hour,
    rows: file.entry['record-count'],
    minMs: file.minMs + (hour - original.hour) * hourMs,
    maxMs: file.maxMs + (hour - original.hour) * hourMs,
  }));

async function openCopy({ files, hour: realHour, dir }: Original, name: string): Promise<ByteReader | undefined> {
  const file = files.find((one) => name.startsWith(one.name.slice(8), 8));
  if (!file) return undefined;
  const hour = Number(name.slice(0, 8));
  const copy = { hour, movedHours: hour - realHour };
  const suffix = name.slice(file.name.length);
  const made = join(dir, 'made', file.name + suffix);
  return suffix ? copyOfSideFile(file.layout, suffix, copy, made) : copyOfDataFile(file.layout, copy, made);
}

/** The table has a little more than `days`, so that a range and its windows fit into it. */
export async function copyTable(
  original: Original,
  rollUps: readonly RollUps[],
  presentHour: number,
  days: number,
  hasIds: boolean,
): Promise<CopiedTable> {
  const objects = new Map<string, { readonly title: string; open(): Promise<ByteReader> }>();
  const serve = (name: string, title: string, open: () => Promise<ByteReader>) =>
    void objects.set(name, { title, open });
  const firstHour = 24 * (dayOf(presentHour - 2) - days);
  const hours = hoursFrom(firstHour, presentHour + 1 - firstHour);
  const hoursPerManifest = Math.ceil(filesPerManifest / original.files.length);
  const listed = new Map<string, ListedFile[]>();
  const manifests: ManifestFile[] = [];
  for (const own of Map.groupBy(hours, (hour) =>
    hour < presentHour - 1 ? hour - (hour % hoursPerManifest) : hour,
  ).values()) {
    const path = join(original.dir, 'manifests', `${own[0]}-${own.at(-1)}.avro`);
    const manifest = await manifestOf(original, own, path);
    serve(basename(path), 'manifest', async () => fileContent(path));
    manifests.unshift(manifest);
    listed.set(
      manifest['manifest-path'],
      own.flatMap((hour) => listedFilesOf(original, hour)),
    );
  }
  const rootName = serveIndex({ original, rollUps, manifests: listed, presentHour, hasIds, serve });
  const metadata = metadataOf(original, hours.length, 'list.avro', rootName);
  serve('list.avro', 'manifest list', async () =>
    bytesReader(await writeManifestList({ snapshotId, sequenceNumber: 1, manifests })),
  );
  serve('00000-copies.metadata.json', 'metadata', async () =>
    bytesReader(Buffer.from(serializeTableMetadata(metadata))),
  );
  const opened = new Map<string, Promise<ByteReader | undefined>>();
  return {
    original,
    rollUps,
    metadataLocation: `${metadata.location}/metadata/00000-copies.metadata.json`,
    titleOf: (key) => objects.get(basename(key))?.title,
    open(key) {
      if (!key.includes(`/${basename(metadata.location)}/`)) return undefined;
      if (!opened.has(key)) opened.set(key, objects.get(basename(key))?.open() ?? openCopy(original, basename(key)));
      return opened.get(key);
    },
  };
}
