// A month's segments of trace ids would take 22 GB. These stand-ins have the real size and the real list of files, and a
// look-up reads as much of them. But all their pages are the same, with made-up entries and that of one real trace.
import { readFileSync } from 'node:fs';
import { type ByteReader, bytesReader } from '@signaldb/parquet';
import { type IndexedFile, openTraceFilter, sizeOfSegment, writeSegment } from '@signaldb/side-files/trace-index';
import { withHeader } from '../../../packages/storage/side-files/src/header.ts';
import { hashOfTraceId } from '../../../packages/storage/side-files/src/trace-index/trace-hashes.ts';
import { spansOf, traceIdOf } from '../hour/spans.ts';
import { changeId } from './changes.ts';
import { joinContents } from './content.ts';

const pageBytes = 4096;
const pageEntries = 470;

const realId = traceIdOf(spansOf(1234, 1)[0]!);

/** The id of the trace that is looked up, in the copy of an hour. */
export function soughtTraceId(hour: number, realHour: number): string {
  const id = Buffer.from(realId);
  changeId(id, id.length, { hour, movedHours: hour - realHour });
  return id.toString();
}

/** Whether a file of the real hour has that trace. */
export const hasSoughtTrace = (path: string): boolean =>
  openTraceFilter(readFileSync(`${path}.trace-filter`)).lookup(realId).length > 0;

/** @param holders the positions of the files that have the trace */
export async function segmentOfIds(
  files: readonly IndexedFile[],
  traceId: string,
  holders: readonly number[],
): Promise<ByteReader> {
  const list = (await writeSegment([{ files, sources: [] }]).next()).value as Uint8Array;
  const entries = BigUint64Array.from({ length: pageEntries }, (_, i) =>
    i < holders.length ? hashOfTraceId(traceId) + BigInt(holders[i]!) : BigInt(i) << 55n,
  ).sort();
  const content = Buffer.concat(
    [new Uint8Array(Uint32Array.of(pageEntries).buffer), new Uint8Array(entries.buffer)],
    pageBytes - 12,
  );
  const page = withHeader({ title: 'trace index', magic: 'SDTP', version: 1 }, content);
  const pages: ByteReader = {
    size: pageBytes * (Math.ceil(sizeOfSegment(files).entries / pageEntries) + 1),
    read: async (start, end) => Buffer.alloc(end - start + (start % pageBytes), page).subarray(start % pageBytes),
  };
  return joinContents([bytesReader(list), pages]);
}
