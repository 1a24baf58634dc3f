import { type Budget, workOf } from './budget.ts';
import type { Labels } from './labels.ts';
import type { Vector } from './series.ts';

/** Matching a regular expression takes at most about as long as this many floats. */
const workPerMatch = 2000;
/** The same for a character of the replacement, which may consist of references to groups. */
const workPerReplacementCharacter = 20;

/** What `label_replace` counts for in each series. */
export const workOfReplacement = (replacement: string): number =>
  workPerMatch + workPerReplacementCharacter * replacement.length;

/**
 * Replaces the labels of each series, with pauses. Series may become equal.
 * @param work what one call of `change` counts for
 * @throws QueryError if the query's computed labels exceed its memory
 */
export async function computeLabels(
  budget: Budget,
  vector: Vector,
  work: number,
  change: (labels: Labels) => Labels,
): Promise<Vector> {
  const changed: Vector = [];
  for (const series of vector) {
    const labels = budget.reserveLabels(series.labels, change(series.labels));
    changed.push({ ...series, labels });
    if (budget.recordWork(workOf(series, 0) + work)) await budget.pause();
  }
  return changed;
}
