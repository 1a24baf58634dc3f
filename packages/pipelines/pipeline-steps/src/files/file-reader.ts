// Reads a part of one file, in any format.
import { DuckDbError } from '@signaldb/duckdb';
import { IpcError } from '@signaldb/flight';
import { PermanentError } from '@signaldb/pipeline';
import type { RecordBatch } from 'apache-arrow';
import { readArrowFile } from './arrow-file.ts';
import type { FileSourceConfig } from './file-config.ts';
import { type FileEngine, parquetScan } from './file-engine.ts';
import type { TrackedFile } from './file-position.ts';
import { isCompressed, readContent } from './text/file-bytes.ts';
import { recordsOf, type TextPlace } from './text/records.ts';
import { type BadLine, type OpenText, TextReader } from './text/text-reader.ts';

/** A file, as far as it may be read. */
export interface FilePart extends Pick<TrackedFile, 'name' | 'format' | 'bytes' | 'head'> {
  readonly path: string;
  /** Whether a last line without a line end is complete. */
  readonly isFinal: boolean;
}

/** Some records of a file. */
interface Group {
  readonly count: number;
  /** The place after a record. */
  endOf(index: number): TextPlace;
  read(
    first: number,
    end: number,
  ): Promise<{ readonly batches: readonly RecordBatch[]; readonly bad: readonly BadLine[] }>;
}

export interface ReadLimits {
  readonly recordsMax: number;
  readonly bytesMax: number;
  /** No record that ends after it is read. */
  readonly endOffset: number;
}

export type OnRows = (batches: readonly RecordBatch[], bad: readonly BadLine[]) => Promise<void>;

export const isText = ({ format }: Pick<TrackedFile, 'format'>): boolean => format === 'csv' || format === 'jsonl';

/** Offsets in a compressed file are those of its content, whose size isn't known. */
export const contentBytes = ({ name, bytes }: Pick<FilePart, 'name' | 'bytes'>): number =>
  isCompressed(name) ? Number.POSITIVE_INFINITY : bytes;

const continuedLine = 'it continues a line that was read before it was complete, so the row of that line may be wrong';

export class FileReader {
  readonly text: TextReader;
  onTitles = (_name: string, _titles: readonly string[]): void => {};
  readonly #config: FileSourceConfig;
  readonly #engine: FileEngine;
  /** The open file, so that the next round needn't decompress or skip its beginning again. */
  #cursor: { key: string; groups: AsyncGenerator<Group>; group: Group | undefined; taken: number } | undefined;

  constructor(config: FileSourceConfig, engine: FileEngine) {
    this.text = new TextReader(config, engine);
    this.#config = config;
    this.#engine = engine;
  }

  /** Reads from a place on. `isAtEnd` says whether the part has no further whole record. */
  async read(file: FilePart, from: TextPlace, limits: ReadLimits, onRows: OnRows) {
    const keyAt = ({ offset }: TextPlace) => JSON.stringify([file, offset]);
    if (this.#cursor?.key !== keyAt(from)) {
      await this.close();
      this.#cursor = { key: '', groups: this.#groups(file, from), group: undefined, taken: 0 };
    }
    const cursor = this.#cursor;
    const done = { end: from, records: 0, bytes: 0, isAtEnd: false };
    cursor.key = '';
    while (done.end.offset < limits.endOffset) {
      if (!cursor.group || cursor.taken === cursor.group.count) {
        cursor.group = (await this.#explained(file, cursor.groups.next())).value;
        cursor.taken = 0;
        if (!cursor.group) return { ...done, isAtEnd: true };
        continue;
      }
      if (done.records >= limits.recordsMax || done.bytes >= limits.bytesMax) break;
      const { group, taken } = cursor;
      let end = Math.min(group.count, taken + limits.recordsMax - done.records);
      while (end > taken + 1 && group.endOf(end - 2).offset >= limits.endOffset) end--;
      const { batches, bad } = await this.#explained(file, group.read(taken, end));
      await onRows(batches, bad);
      cursor.taken = end;
      done.end = group.endOf(end - 1);
      done.records += end - taken;
      done.bytes += batches.reduce((sum, { data }) => sum + data.byteLength, 0);
    }
    cursor.key = keyAt(done.end);
    return done;
  }

  /** Finds the types in up to `bytesMax` of a text file. Returns how many bytes it has read. */
  async survey(file: FilePart, bytesMax: number): Promise<number> {
    const text = await this.#open(file);
    let offset = 0;
    if (!text) return 0;
    for await (const records of recordsOf(text, text.start, { endOffset: contentBytes(file), isFinal: file.isFinal })) {
      await this.text.observe(text, records);
      offset = records.at(-1)?.end.offset ?? offset;
      if (offset >= bytesMax) break;
    }
    return offset;
  }

  /** The place after a number of rows, as positions of version 1 have counted them. */
  async placeAfterRows(file: FilePart, rows: number): Promise<TextPlace> {
    if (!isText(file)) return { offset: rows, line: 0 };
    const text = await this.#explained(file, this.#open(file));
    let [place, left] = [{ offset: 0, line: 0 }, rows];
    if (!text) return place;
    for await (const records of recordsOf(text, text.start, { endOffset: contentBytes(file), isFinal: true }))
      for (const { parsed, end } of records) {
        if (left === 0) return place;
        // A line of empty fields was a row of nulls.
        if (parsed.kind !== 'blank' || (text.names && (parsed.text !== '' || text.names.length === 1))) left--;
        place = end;
      }
    return place;
  }

  async close(): Promise<void> {
    await this.#cursor?.groups.return(undefined);
  }

  #open({ path, format, head }: FilePart): Promise<OpenText | undefined> {
    return this.text.open(path, format as 'csv' | 'jsonl', head);
  }

  async *#groups(file: FilePart, from: TextPlace): AsyncGenerator<Group> {
    if (isText(file)) return yield* this.#textGroups(file, from);
    const isArrow = file.format === 'arrow';
    let offset = isArrow ? 0 : from.offset;
    for await (const whole of isArrow
      ? readArrowFile(file.path)
      : this.#engine.scan(parquetScan(file.path), { skip: offset })) {
      const first = Math.max(offset, from.offset);
      const batch = whole.slice(Math.min(first - offset, whole.numRows));
      offset += whole.numRows;
      yield {
        count: batch.numRows,
        endOf: (index) => ({ offset: first + index + 1, line: 0 }),
        read: async (start, end) => ({ batches: [batch.slice(start, end)], bad: [] }),
      };
    }
  }

  async *#textGroups(file: FilePart, from: TextPlace): AsyncGenerator<Group> {
    const text = await this.#open(file);
    if (!text) return;
    if (from.offset === 0 && text.titles.length > 0) this.onTitles(file.name, text.titles);
    const { encoding, names } = text;
    const before =
      names && from.offset > 0 && (await readContent(file.path, from.offset - encoding.unitBytes, from.offset));
    let isMidLine = before && !/[\r\n]/.test(encoding.raw(before));
    const start = from.offset === 0 ? text.start : from;
    for await (const records of recordsOf(text, start, { endOffset: contentBytes(file), isFinal: file.isFinal })) {
      const [first] = records;
      if (first && isMidLine && first.parsed.text !== '')
        records[0] = { ...first, parsed: { kind: 'bad', text: first.parsed.text, reason: continuedLine } };
      isMidLine &&= !first;
      yield {
        count: records.length,
        endOf: (index) => records[index]!.end,
        read: (begin, end) => this.text.convert(text, records.slice(begin, end)),
      };
    }
  }

  /** Names the file in errors that its content has caused. */
  async #explained<T>({ name }: FilePart, work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      const isOfZlib = /^(Z_|ZSTD_)/.test((error as NodeJS.ErrnoException).code ?? '');
      if (!(isOfZlib || error instanceof DuckDbError || error instanceof IpcError || error instanceof PermanentError))
        throw error;
      // Other steps may hold the memory, so a later attempt can succeed.
      if (error instanceof DuckDbError && error.kind === 'Out of Memory')
        throw new Error(
          `${name} can't be read within the ${this.#engine.memory.bytesMax >> 20} MiB that all file steps share. Raise memory.bytesMax, or write smaller row groups`,
        );
      const message = `${name} can't be read: ${(error as Error).message}`;
      // A watched file may still be being written.
      throw this.#config.watch ? new Error(message) : new PermanentError(message);
    }
  }
}
