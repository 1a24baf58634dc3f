import { expect, it } from '@jest/globals';
import { GrpcError, Status } from '@signaldb/grpc';
import { findCopy } from '@signaldb/protocol';
import { WriterCopies } from './writer-copies.ts';

/** The size of a writer's note. */
type Note = number | 'none' | 'earlier version';

const writerWith = (size: Note) => ({
  async *doAction() {
    if (size === 'earlier version') throw new GrpcError(Status.UNIMPLEMENTED, 'unknown action');
    if (size !== 'none') yield findCopy.result.encode({ size });
  },
});

it.each<[Note[], boolean | undefined]>([
  [[0, 1], true],
  [[0, 'none', 'earlier version'], false],
  [['none', 'earlier version'], undefined],
])('writers with the notes %j know of set-aside rows: %s', async (notes, expected) => {
  expect(await new WriterCopies(() => notes.map(writerWith)).hasSetAside()).toBe(expected);
});
