import type { LogQuery } from '@signaldb/logql';
import { levelLabel } from '@signaldb/loki-streams';
import { TimeSlice } from '@signaldb/query-kit';
import { GroupLabels } from '../labels/index.ts';
import { type ScanOptions, scanLogs } from '../search/search-logs.ts';
import { ListMemory } from './list-memory.ts';
import { PatternMiner } from './pattern-miner.ts';
import { readSteps, Totals } from './totals.ts';

/** How many lines have a pattern, by step. A sample has the time at which its step begins. */
export interface DetectedPattern {
  readonly pattern: string;
  readonly level: string;
  readonly timesMs: Float64Array;
  readonly values: Float64Array;
}

const answerMax = 300;

/** The most frequent patterns of the lines that pass a query. The steps are whole seconds. */
export async function detectPatterns(
  query: LogQuery,
  options: ScanOptions & { readonly stepNs: bigint },
): Promise<DetectedPattern[]> {
  const { signal } = options;
  const stepMs = 1000 * Math.max(1, Number(options.stepNs / 1_000_000_000n));
  const miner = new PatternMiner(() => new Totals());
  const [memory, slice] = [new ListMemory(options), new TimeSlice(signal)];
  for await (const { group, rows } of scanLogs(query, options)) {
    const labels = new GroupLabels(group.rows, signal);
    const [{ codes, values }, levels, stepOf] = await Promise.all([
      labels.lines(),
      labels.distinctLabel(levelLabel),
      readSteps(group.rows, stepMs, signal),
    ]);
    for (let i = 0; i < rows.length; i++) {
      if (i % 1024 === 0) await slice.pause();
      const row = rows[i]!;
      const [start, end] = [values.starts[codes[row]!]!, values.ends[codes[row]!]!];
      if (codes[row] === 0 || start === end) continue;
      if (miner.add(values.bytes, start, end, levels!.text(levels!.codes[row]!))?.data.add(stepOf(row), 1))
        memory.add(0);
    }
  }
  return miner.patterns
    .sort((a, b) => b.data.total - a.data.total)
    .slice(0, answerMax)
    .map(({ text, level, data }) => ({ pattern: text, level, ...data.samples((step) => step * stepMs) }));
}
