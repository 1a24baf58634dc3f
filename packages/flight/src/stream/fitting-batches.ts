import type { RecordBatch } from 'apache-arrow';
import { recordBatchOf } from '../ipc/record-batch.ts';
import { padding } from '../ipc/write/body.ts';
import { collectBuffers } from '../ipc/write/write-columns.ts';

/** gRPC clients refuse messages of more than 4 MiB by default. The rest is for the frame around a batch. */
const defaultBytesMax = (4 << 20) - 4096;

/**
 * Divides a batch so that the uncompressed message of each piece has at most `bytesMax` bytes, however uneven the rows
 * are. The pieces use the memory of the batch. A batch that fits is returned unchanged. So is one that can't be made
 * smaller: a single row, or columns of views or dense unions, whose pieces would each carry all values. Dictionaries
 * have messages of their own and don't count.
 */
export function fittingBatches(batch: RecordBatch, bytesMax = defaultBytesMax): RecordBatch[] {
  return piecesOf(measured(batch), bytesMax);
}

interface Measured {
  readonly batch: RecordBatch;
  readonly valueBytes: number;
  readonly messageBytes: number;
}

function piecesOf({ batch, valueBytes, messageBytes }: Measured, bytesMax: number): RecordBatch[] {
  const { numRows } = batch;
  if (messageBytes <= bytesMax || numRows <= 1) return [batch];
  const rowsMax = Math.ceil(numRows / Math.ceil(messageBytes / bytesMax));
  const pieces: Measured[] = [];
  for (let start = 0; start < numRows; start += rowsMax) {
    const rows = Math.min(rowsMax, numRows - start);
    const columns = batch.data.children.map((column) => column.slice(start, rows));
    pieces.push(measured(recordBatchOf(batch.schema, columns, rows, batch.metadata)));
  }
  const areValuesRepeated = pieces.every((piece) => piece.valueBytes > Math.max(bytesMax, 0.75 * valueBytes));
  return areValuesRepeated ? [batch] : pieces.flatMap((piece) => piecesOf(piece, bytesMax));
}

/** The header has 16 bytes for each node, which is two numbers in `nodes`, and 16 for each buffer. */
function measured(batch: RecordBatch): Measured {
  const { nodes, buffers } = collectBuffers(batch.data.children, batch.numRows);
  const valueBytes = buffers.reduce((sum, { length }) => sum + length + padding(length), 0);
  return { batch, valueBytes, messageBytes: valueBytes + 8 * nodes.length + 16 * buffers.length };
}
