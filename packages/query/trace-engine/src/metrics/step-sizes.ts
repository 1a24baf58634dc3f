import { earliest, latest } from '@signaldb/query-kit/time';
import { stepOf, type TimeSteps } from '@signaldb/traceql';
import { fileOfGroup, type SpanFile } from '../run/span-file.ts';
import type { TenantSpans } from '../run/tenant-spans.ts';
import { stepsBetween } from './use-summaries.ts';

/** Consecutive steps. `to` is exclusive. */
interface StepRange {
  from: number;
  to: number;
}

/** Each range is counted on its own, and may read the same files as the others. */
const rangesMax = 4;

/**
 * Finds the steps with few spans from the files' numbers of rows, without opening any. `isSmall` is 1 for those that may
 * have spans, but no more than `spansMax`. The steps in `undecided` have to be counted.
 */
export function smallSteps(
  tenants: readonly TenantSpans[],
  steps: TimeSteps,
  spansMax: number,
): { readonly isSmall: Uint8Array; readonly undecided: readonly StepRange[] } {
  const [least, most] = [new Float64Array(steps.count), new Float64Array(steps.count)];
  const all = tenants.flatMap(({ groups, files, rollUps }): Pick<SpanFile, 'times' | 'rows' | 'showsAllRows'>[] => [
    ...groups.map(fileOfGroup),
    ...files,
    ...rollUps,
  ]);
  for (const {
    times: { min = earliest, max = latest },
    rows,
    showsAllRows,
  } of all) {
    const isInOneStep = stepOf(steps, min) === stepOf(steps, max);
    for (let { from, to } = stepsBetween(steps, { min, max }); from < to; from++) {
      most[from]! += rows;
      if (isInOneStep && showsAllRows) least[from]! += rows;
    }
  }
  const ranges: StepRange[] = [];
  for (let step = 0; step < steps.count; step++) {
    if (most[step]! <= spansMax || least[step]! > spansMax) continue;
    if (ranges.at(-1)?.to === step || ranges.length === rangesMax) ranges.at(-1)!.to = step + 1;
    else ranges.push({ from: step, to: step + 1 });
  }
  return { isSmall: Uint8Array.from(most, (rows) => (rows > 0 && rows <= spansMax ? 1 : 0)), undecided: ranges };
}
