import type { FlightMessage } from '@signaldb/flight';
import { GrpcError, Status } from '@signaldb/grpc';
import type { Data, RecordBatch } from 'apache-arrow';
import { valueBytes } from './value-bytes.ts';

export interface ParameterLimits {
  readonly rowsMax: number;
  readonly bytesMax: number;
}

/**
 * Reads the rows of parameters from a DoPut. Returns undefined if nothing is bound: there is no batch, or it has no
 * columns (as JDBC sends it for a plain statement). Throws RESOURCE_EXHAUSTED as soon as the limit is exceeded.
 */
export async function boundRows(
  messages: AsyncIterable<FlightMessage>,
  { rowsMax, bytesMax }: ParameterLimits,
): Promise<RecordBatch[] | undefined> {
  const batches: RecordBatch[] = [];
  let rows = 0;
  let bytes = 0;
  for await (const { batch } of messages) {
    if (!batch || batch.numCols === 0) continue;
    rows += batch.numRows;
    bytes += Math.max(bytesOf(batch.data), valueBytes(batch.data, bytesMax));
    if (rows > rowsMax) throw tooMany(`${rowsMax} rows`);
    if (bytes > bytesMax) throw tooMany(`${bytesMax} bytes`);
    if (batches[0] && String(batches[0].schema) !== String(batch.schema)) {
      throw new GrpcError(Status.INVALID_ARGUMENT, 'the rows of parameters have different schemas');
    }
    batches.push(batch);
  }
  return batches.length > 0 ? batches : undefined;
}

function tooMany(limit: string): GrpcError {
  const details = `at most ${limit} of parameters can be bound at once: send fewer at a time, or use bulk ingest`;
  return new GrpcError(Status.RESOURCE_EXHAUSTED, details);
}

/** `byteLength` includes the children of an array, but not its dictionary. */
function bytesOf(data: Data): number {
  const dictionaries = (part: Data): number =>
    (part.dictionary?.data ?? []).reduce((sum, chunk) => sum + bytesOf(chunk as Data), 0) +
    part.children.reduce((sum, child) => sum + dictionaries(child as Data), 0);
  return data.byteLength + dictionaries(data);
}
