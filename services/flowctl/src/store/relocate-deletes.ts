import { openRowGroups } from '@signaldb/columns';
import { recordBatchOf } from '@signaldb/flight';
import { deletedPathId, deletedPositionId, type RelocatedDeletes } from '@signaldb/iceberg';
import { bytesReader, columnsOfIceberg, concatFiles, createEncoder, readConcatPart } from '@signaldb/parquet';
import { Field, Int64, makeData, type RecordBatch, Schema, Utf8, vectorFromArray } from 'apache-arrow';

const schema = new Schema([new Field('file_path', new Utf8(), false), new Field('pos', new Int64(), false)]);
const columns = columnsOfIceberg([
  { id: deletedPathId, name: 'file_path', required: true, type: 'string' },
  { id: deletedPositionId, name: 'pos', required: true, type: 'long' },
]);

/** A file of position deletes that names data files by new URIs. Throws ParquetError if the file is damaged. */
export async function relocateDeletes(file: Uint8Array, relocate: (uri: string) => string): Promise<RelocatedDeletes> {
  const batches: RecordBatch[] = [];
  const named: string[] = [];
  for (const group of await openRowGroups(bytesReader(file))) {
    const found = await group.read(['file_path', 'pos']);
    const [paths, positions] = [found.get('file_path')!, found.get('pos')!];
    const { values } = paths;
    const { values: numbers } = positions;
    if (values.kind !== 'text' || numbers.kind !== 'long') throw new TypeError('not a file of position deletes');
    const uris = Array.from({ length: values.count + 1 }, (_, i) =>
      i === 0 ? '' : relocate(values.bytes.toString('utf8', values.starts[i], values.ends[i])),
    );
    named.push(...uris.slice(1));
    const pathColumn = vectorFromArray(
      Array.from(paths.codes, (code) => uris[code]!),
      new Utf8(),
    );
    const data = BigInt64Array.from(positions.codes, (code) => numbers.longs[code]!);
    const positionColumn = makeData({ type: new Int64(), length: group.rows, nullCount: 0, data });
    batches.push(recordBatchOf(schema, [pathColumn.data[0]!, positionColumn], group.rows));
  }
  const encoder = createEncoder({ workers: 0 });
  try {
    const parts = (await encoder.encode(batches, { schema })).map(({ bytes }) => readConcatPart(bytesReader(bytes)));
    const chunks: Uint8Array[] = [];
    for await (const chunk of concatFiles(await Promise.all(parts), columns).bytes()) chunks.push(chunk.slice());
    const ordered = named.map((uri) => Buffer.from(uri)).sort(Buffer.compare);
    const [first = '', last = ''] = [ordered[0]?.toString(), ordered.at(-1)?.toString()];
    return { file: Buffer.concat(chunks), first, last };
  } finally {
    await encoder.close();
  }
}
