// Encodes a roll-up. The streams' cells of five minutes have all information. Workloads and hours are sums of them, which
// most queries read instead. packages/query/log-engine/docs/log-roll-ups-format.md describes the result.
import { type BlockInput, encodePart, writeSummary } from '@signaldb/side-files/summary';
import { combinationsOf, type LabelSet, streamKey } from '../labels/index.ts';
import { TextNumbers } from '../labels/label-column.ts';
import { type NameKind, type RollUpInfo, type RollUpUnit, slotsPerHour } from '../select/log-roll-up.ts';
import { firstRows } from '../select/rows.ts';
import { labelPrefix } from '../select/streams/stream-table.ts';
import { CellWriter, typed } from '../summary/cell-writer.ts';
import type { LineCounts } from './line-counts.ts';

const streamsPerBlock = 1024;
/** Workloads pay if there are many streams, and several times fewer workloads. */
const [streamsMin, streamsPerWorkloadMin, workloadsMax] = [256, 3, 4096];
/** Workloads lack the labels beyond this number. Each takes four bytes for each stream while they are chosen. */
const candidatesMax = 64;
const fineSlots = slotsPerHour['five minutes'];

/** A stream or a workload. */
interface Stream {
  /** See `streamKey`. */
  readonly key: string;
  readonly service: string;
  /** Their numbers in `LineCounts`. */
  readonly groups: number[];
}

const labelsOf = (key: string): LabelSet => new Map(JSON.parse(key));

/** Returns the bytes of a segment. @param hourCount no line is this many hours after the base */
export function writeRollUp(counts: LineCounts, hourCount: number): Uint8Array {
  const keys = counts.streams.texts.slice(1);
  const streams = keys.map((key): Stream => ({ key, service: labelsOf(key).get('service_name')!, groups: [] }));
  for (const [group, stream] of counts.streamOfGroup.entries()) streams[stream - 1]!.groups.push(group);
  const compare = (a: string, b: string) => Number(a > b) - Number(a < b);
  streams.sort((a, b) => compare(a.service, b.service) || compare(a.key, b.key));
  const { workloads = [], omitted } = chooseWorkloads(streams) ?? {};
  const names = Object.entries(counts.names).flatMap(([kind, own]) =>
    Array.from(own, ([name, hours]) => [kind as NameKind, name, hours] as const),
  );
  const blocks: Pick<BlockInput<RollUpInfo>, 'info' | 'parts'>[] = [
    { info: { names, ...(omitted && { omitted }) }, parts: {} },
  ];
  for (const set of ['workloads', 'streams'] as const) {
    const all = set === 'workloads' ? workloads : streams;
    for (let from = 0; from < all.length; from += streamsPerBlock)
      blocks.push({ info: { set }, parts: encodeBlock(all.slice(from, from + streamsPerBlock), counts, hourCount) });
  }
  return writeSummary(
    blocks.map((block, i) => ({ firstRowGroup: i, rowGroups: 1, ...block })),
    2,
  );
}

/** Takes the service, and then each label that leaves few enough workloads, from the lowest cardinality on. */
function chooseWorkloads(streams: readonly Stream[]): { workloads: Stream[]; omitted: string[] } | undefined {
  if (streams.length < streamsMin) return undefined;
  const newColumn = () => ({ codes: new Uint32Array(streams.length), values: new TextNumbers() });
  const columns = new Map([['service_name', newColumn()]]);
  const omitted = new Set<string>();
  for (const [i, { key }] of streams.entries())
    for (const [name, value] of labelsOf(key)) {
      if (!columns.has(name) && columns.size < candidatesMax) columns.set(name, newColumn());
      const column = columns.get(name);
      if (column) column.codes[i] = column.values.numberOf(value);
      else omitted.add(name);
    }
  const [service, ...others] = Array.from(columns, ([name, { codes, values }]) => ({
    name,
    codes,
    count: values.texts.length,
  }));
  const countMax = Math.min(workloadsMax, streams.length / streamsPerWorkloadMin);
  if (service!.count > countMax) return undefined;
  let kept: Parameters<typeof combinationsOf>[0][number] = service!;
  for (const column of others.sort((a, b) => a.count - b.count)) {
    const { numbers, count } = combinationsOf([kept, column], firstRows(streams.length));
    if (new Set(numbers).size <= countMax) kept = { codes: numbers, count };
    else omitted.add(column.name);
  }
  const workloads = Array.from(Map.groupBy(streams, (_, i) => kept.codes[i]).values(), (own) => {
    const labels = [...labelsOf(own[0]!.key)].filter(([name]) => !omitted.has(name));
    return { ...own[0]!, key: streamKey(new Map(labels)), groups: own.flatMap(({ groups }) => groups) };
  });
  return { workloads, omitted: [...omitted] };
}

/** Bytes are a part of their own, because most queries only count lines. */
const encodeCells = (unit: RollUpUnit, { arrays: { bytes, ...cells } }: CellWriter): Record<string, Uint8Array> => ({
  [unit]: encodePart(typed(cells)),
  [`${unit} bytes`]: encodePart(typed({ bytes })),
});

function encodeBlock(streams: readonly Stream[], counts: LineCounts, hourCount: number): Record<string, Uint8Array> {
  const [fine, coarse] = [new CellWriter(hourCount * fineSlots), new CellWriter(hourCount * slotsPerHour.hours)];
  const [streamNumbers, groupHours, levels]: [number[], number[], string[]] = [[], [], []];
  const streamHours = new Uint32Array(streams.length);
  for (const [stream, { groups }] of streams.entries())
    for (const [level, own] of Map.groupBy(groups, (group) => counts.levelsOfGroup[group]!)) {
      for (const group of own) counts.sumInto(group, fine.lines, fine.bytes);
      let hours = 0;
      for (let slot = 0; slot < fine.lines.length; slot++) {
        if (fine.lines[slot] === 0) continue;
        const hour = Math.floor(slot / fineSlots);
        const coarseSlot = 2 * hour + Number(slot % fineSlots > 0);
        coarse.lines[coarseSlot]! += fine.lines[slot]!;
        coarse.bytes[coarseSlot]! += fine.bytes[slot]!;
        hours |= 1 << hour;
      }
      fine.endGroup();
      coarse.endGroup();
      streamNumbers.push(stream);
      levels.push(counts.levels.texts[level]!);
      groupHours.push(hours);
      streamHours[stream]! |= hours;
    }
  const labels = streams.map(({ key }) => labelsOf(key));
  const names = [...new Set(labels.flatMap((own) => [...own.keys()]))].sort();
  const columns = Object.fromEntries(names.map((name) => [labelPrefix + name, labels.map((own) => own.get(name))]));
  const groups = encodePart({ ...columns, streamHours, levels, ...typed({ streamNumbers, groupHours }) });
  return { groups, ...encodeCells('hours', coarse), ...encodeCells('five minutes', fine) };
}
