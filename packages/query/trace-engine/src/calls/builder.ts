// Builds and merges the roll-up of calls from the local files that maintenance provides.
import { writeFile } from 'node:fs/promises';
import { openRowGroups } from '@signaldb/columns';
import { ParquetError } from '@signaldb/parquet';
import { nsPerMs } from '@signaldb/query-kit/time';
import { Cache } from '@signaldb/runtime/cache';
import type { RollUpBuilder, RollUpFile } from '@signaldb/side-files/day-index';
import { openLocalSummary } from '@signaldb/side-files/summary';
import { traceFilterKind } from '@signaldb/side-files/trace-index';
import type { SpanFile } from '../run/span-file.ts';
import { spanGroup } from '../run/span-group.ts';
import { buildCalls } from './build-calls.ts';
import { type CallsInfo, mergeCalls } from './format.ts';

const [columnBytesMax, filterBytesMax] = [48 << 20, 32 << 20];

/** Its files have their trace-id filter as side file. */
export const callsBuilder: RollUpBuilder = {
  async build({ files, neighbours, path, ...hours }) {
    const [columns, filters] = [new Cache({ bytesMax: columnBytesMax }), new Cache({ bytesMax: filterBytesMax })];
    const opened = [...files, ...neighbours].map((file) => spanFileOf(file, { columns, filters }));
    const bytes = await buildCalls(opened, hours);
    if (bytes === undefined) return 'declined';
    await writeFile(path, bytes);
    return 'built';
  },
  async merge({ inputs, baseHour, path }) {
    const segments = inputs.map(({ file, ...hours }) => ({ ...hours, open: () => openCalls(file) }));
    const bytes = await mergeCalls(segments, baseHour);
    if (bytes === undefined) throw new ParquetError('a roll-up of calls is damaged');
    await writeFile(path, bytes);
  },
};

/** Opens a local segment. Throws ParquetError. */
export const openCalls = openLocalSummary<CallsInfo>;

function spanFileOf(
  { uri: key, rows, minMs, maxMs, data, sideFile }: RollUpFile,
  caches: { readonly columns: Cache; readonly filters: Cache },
): SpanFile {
  const times = { min: BigInt(Math.floor(minMs)) * nsPerMs, max: BigInt(Math.ceil(maxMs) + 1) * nsPerMs - 1n };
  const readFilter = async () => traceFilterKind.open(await sideFile!.read(0, sideFile!.size));
  const filter = async () => sideFile && caches.filters.load(key, readFilter, () => sideFile.size);
  const fingerprints = async () => (await filter())?.fingerprints();
  async function rowsOfTraces(ordinal: number, wanted: readonly number[]) {
    const opened = await filter();
    const matches = opened && wanted.flatMap((fingerprint) => opened.withFingerprint(fingerprint));
    const ranges = matches?.filter(({ rowGroups }) => rowGroups.includes(ordinal)).map((match) => match.rows);
    return ranges?.every((range) => range !== undefined) ? ranges : undefined;
  }
  return {
    ...{ key, times, rows, bytes: data.size },
    summary: async () => undefined,
    fingerprints: () => fingerprints().then((all) => all && new Map(all.map((own, i) => [`${key} ${i}`, own]))),
    groups: async () =>
      (await openRowGroups(data, { cache: caches.columns, key }))
        .map((group, i) =>
          spanGroup(`${key} ${i}`, group, {
            times,
            bytes: (data.size * group.rows) / rows,
            fingerprints: async () => (await fingerprints())?.[i],
            rowsOfTraces: (wanted) => rowsOfTraces(i, wanted),
          }),
        )
        .filter((group) => group.rows.rows > 0),
  };
}
