// A month's segments of trace ids would take 22 GB. These stand-ins have the real size and the real list of files, and a
// look-up reads as much of them. But all their pages are the same, with made-up entries and that of one real trace.
import { type ByteReader, bytesReader } from '@signaldb/parquet';
import { type IndexedFile, sizeOfSegment, writeSegment } from '@signaldb/side-files/trace-index';
import { withHeader } from '../../../packages/storage/side-files/src/header.ts';
import { hashOfTraceId } from '../../../packages/storage/side-files/src/trace-index/trace-hashes.ts';
import { spansOf, traceIdOf } from '../hour/spans.ts';
import { changeId } from './changes.ts';
import { joinContents } from './content.ts';

const pageBytes = 4096;
const pageEntries = 470;

/** The trace that is looked up: its id in the copy of an hour, and a time within its file. */
export function soughtTrace(hour: number, realHour: number): { readonly id: string; readonly timeMs: number } {
  const second = 1234;
  const span = spansOf(second)[5000]!;
  const id = Buffer.from(traceIdOf(span));
  changeId(id, id.length, { hour, movedHours: hour - realHour });
  return { id: id.toString(), timeMs: 1000 * (3600 * hour + second) + span.startUs / 1000 };
}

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
