import { expect, it } from '@jest/globals';
import { rangeQuery } from '@signaldb/promql';
import { hourMs } from '@signaldb/side-files/day-index';
import { seriesSourceOf } from '../series-source.ts';
import { otlpMetric, otlpRequest } from '../testing/otlp-points.ts';
import { rolledUpStore, segmentsOf } from '../testing/rolled-up-store.ts';
import { inBatches } from '../testing/test-store.ts';

/** Midnight is in minute 120. */
const t0 = Date.UTC(2026, 0, 1, 22);

// A gauge ends when its sibling begins, which cells don't show. Otherwise, both series count at the next full hour.
it.each([
  ['gauge', 'process.pid', [57, 59], [1], true],
  ['gauge', 'process.pid', [59, 60], [1], true],
  ['gauge', 'process.pid', [119, 120], [1], true],
  ['gauge', 'process.pid', [59, 179], [1, 1], false],
  ['gauge', 'service.name', [57, 59], [2], false],
  ['upDown', 'process.pid', [57, 59], [1], true],
] as const)(
  'a %s with another %s in the minutes %j counts as %j, and needs files: %s',
  async (kind, key, minutes, counts, needsFiles) => {
    const sent = minutes.map((minute) => {
      const timeMs = t0 + 60_000 * minute;
      const resource = { 'service.name': 'shop', 'service.instance.id': 'a', [key]: `${minute}` };
      return { timeMs, request: otlpRequest(resource, otlpMetric(kind, 'g', [{ timeMs, asInt: 1 }])) };
    });
    const byHour = new Map(
      Array.from(
        Map.groupBy(sent, ({ timeMs }) => Math.floor(timeMs / hourMs)),
        ([hour, own]) => [hour, inBatches(...own.map(({ request }) => request))],
      ),
    );
    const store = rolledUpStore(byHour, await segmentsOf(byHour));
    const range = { startMs: t0, endMs: t0 + 6 * hourMs, stepMs: hourMs };
    const result = await rangeQuery('count(g)', range, { source: seriesSourceOf(store) });
    expect(['series' in result && [...result.series[0]!.values], store.listedHours.size > 0]).toEqual([
      counts,
      needsFiles,
    ]);
  },
);
