// Builds and merges the segments of ids. A build is an external merge sort, because an hour has tens of millions of keys.
import { rm, stat, writeFile } from 'node:fs/promises';
import type { ByteReader } from '@signaldb/parquet/scan';
import { blockingReader } from '@signaldb/parquet/thread';
import type { ReadRange } from '@signaldb/side-files';
import { hourMs, type RollUpBuilder } from '@signaldb/side-files/day-index';
import { entriesOfSegment, entrySource, type SegmentInput, segmentFilesMax } from '@signaldb/side-files/trace-index';
import { keysOfFile } from './file-ids.ts';
import { afterHeader, indexedFile, readIdDirectory, writeIdSegment } from './id-segment.ts';

/** More keys are written to the disk before the next file is read. */
const heldKeysMax = 1 << 22;

async function inputOf(file: ByteReader): Promise<SegmentInput> {
  const read: ReadRange = (start, end) => file.read(Math.min(start, file.size), Math.min(end, file.size));
  const { files, size } = await readIdDirectory(read);
  return { files, sources: [entriesOfSegment(afterHeader(read), size)] };
}

/** It declines hours with too many files. */
export const logIdsBuilder: RollUpBuilder = {
  async build({ baseHour, hours, files, path }) {
    if (files.length > (hours.length * segmentFilesMax) / 24) return 'declined';
    const [spilled, held, paths]: [SegmentInput[], SegmentInput[], string[]] = [[], [], []];
    try {
      let heldKeys = 0;
      for (const { data, rows, minMs, maxMs } of files) {
        if (heldKeys > heldKeysMax) {
          const own = `${path}.${paths.length}`;
          paths.push(own);
          await writeFile(own, writeIdSegment(held.splice(0)));
          spilled.push(await inputOf(blockingReader(own, (await stat(own)).size)));
          heldKeys = 0;
        }
        const { runs, tierCount } = await keysOfFile(data, rows);
        const entries = runs.reduce((sum, { length }) => sum + length, 0);
        // Neighbouring files overlap at their ends.
        const middleMs = Math.floor((minMs + maxMs) / 2) - baseHour * hourMs;
        held.push({ files: [indexedFile(middleMs, tierCount, entries)], sources: runs.map((run) => entrySource(run)) });
        heldKeys += entries;
      }
      await writeFile(path, writeIdSegment([...spilled, ...held]));
      return 'built';
    } finally {
      for (const own of paths) await rm(own, { force: true });
    }
  },

  async merge({ inputs, baseHour, path }) {
    const opened = inputs.map(async (input): Promise<SegmentInput> => {
      const { files, sources } = await inputOf(input.file);
      const kept = files.map((file) => {
        const unixMs = input.baseHour * hourMs + file!.timeMs;
        return input.hours.includes(Math.floor(unixMs / hourMs))
          ? { ...file!, timeMs: unixMs - baseHour * hourMs }
          : undefined;
      });
      return { files: kept, sources };
    });
    await writeFile(path, writeIdSegment(await Promise.all(opened)));
  },
};
