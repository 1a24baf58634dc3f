// The roll-ups of metrics, as maintenance builds them.
import { openRowGroups } from '@signaldb/columns';
import { Cache } from '@signaldb/runtime/cache';
import type { RollUpBuilder } from '@signaldb/side-files/day-index';
import { type PointGroup, pointGroupOf } from '../select/point-groups.ts';
import { readSeriesDirectory } from '../series-index/index-file.ts';
import { buildSegment } from './build-segment.ts';
import { mergeSegments } from './merge-segments.ts';

/** It keeps the row groups of late samples, which many others need. */
const cacheBytesMax = 32 << 20;

export const metricRollUpBuilder: RollUpBuilder = {
  async build({ table, files, baseHour, hours, path }) {
    const cache = new Cache({ bytesMax: cacheBytesMax });
    const groups: PointGroup[] = [];
    for (const { uri, data, sideFile } of files.toSorted((a, b) => b.rows - a.rows)) {
      const rowGroups = await openRowGroups(data, { cache, key: uri });
      const read = (start: number, end: number) =>
        sideFile!.read(Math.min(start, sideFile!.size), Math.min(end, sideFile!.size));
      const index = sideFile && (await readSeriesDirectory(read, table, { rowGroups }))?.open();
      for (const [i, rows] of rowGroups.entries())
        if (rows.rows > 0) groups.push(pointGroupOf(table, rows, index?.group(i)));
    }
    await buildSegment(groups, { baseHour, hours, path });
    return 'built';
  },
  merge: (merge) => mergeSegments(merge),
};
