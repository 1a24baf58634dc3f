// Change-point detection: finds the run of steps in which a mean differs most from that of the other steps, by Student's
// t. The noise is estimated from the steps themselves, so a series that always fluctuates needs a greater change.

/** A step's value is `sum / weight`, such as seconds per request. */
export interface Step {
  /** Unix time in seconds. */
  readonly start: number;
  readonly end: number;
  readonly sum: number;
  readonly weight: number;
}

export interface ChangeRule {
  readonly direction: 'up' | 'down';
  /** Durations are compared on a logarithmic scale, so that a few slow requests are no change. */
  readonly scale: 'count' | 'seconds';
  /** The least ratio of the greater mean to the lesser one, after `offset` is added to both. */
  readonly ratioMin: number;
  /** Values far below this are as good as zero. */
  readonly offset: number;
  /** A few events count as a change if there were none before. */
  readonly reportsNew?: boolean;
}

export interface ChangePoint {
  readonly fromMs: number;
  /** Undefined if the change lasts until the last step. */
  readonly toMs: number | undefined;
  /** The means of the earlier steps, and of the changed ones. */
  readonly before: number;
  readonly after: number;
  /** The binary logarithm of their ratio, with the rule's offset. It is positive in both directions. */
  readonly size: number;
  /** From 0 to 1: how clearly it stands out from the noise. */
  readonly certainty: number;
}

export const earlierStepsMin = 3;
const changedStepsMin = 2;
const newEventsMin = 3;
/**
 * Rare events are new only if a steady rate puts all of them into the changed steps with at most this probability. It is
 * lower for a change that has ended, because there are many more of those to choose from.
 */
const newChanceMax = { lasting: 0.01, ended: 0.001 };
const outlierChanceMax = 0.0001;
/** Thousands of runs are tried in each series, so this is far above the usual 2. */
const usualTMin = 4.5;
/** Even equal requests differ by this much, as a variance of the natural logarithms of their durations. */
const logVarianceMin = 0.1;

function runningTotals(values: readonly number[]): number[] {
  const totals = [0];
  for (const value of values) totals.push(totals.at(-1)! + value);
  return totals;
}

/**
 * The G-test's statistic for `events` of `total` within a `share` of the weight. It is about t² for many events.
 * For a few, t overrates a cluster.
 */
function devianceOf(events: number, total: number, share: number): number {
  const term = (observed: number, expected: number) => (observed > 0 ? observed * Math.log(observed / expected) : 0);
  return 2 * (term(events, total * share) + term(total - events, total * (1 - share)));
}

/** How likely the steps of a run reach `level` as often as they do, if they are outliers like those of the other steps. */
function chanceOfOutliers(
  values: readonly number[],
  { first, end }: { first: number; end: number },
  level: number,
): number {
  const reaching = (some: readonly number[]) => some.filter((value) => value >= level - 1e-9).length;
  const within = reaching(values.slice(first, end));
  return ((reaching(values) - within) / (values.length - (end - first))) ** within;
}

/**
 * The clearest change, if it lasts beyond `earliestMs`. Steps are in order; those without weight are ignored.
 * @param strictness divides the probability of a chance finding, as in Bonferroni's correction
 */
export function findChange(
  all: readonly Step[],
  rule: ChangeRule,
  earliestMs: number,
  strictness = 1,
): ChangePoint | undefined {
  const tMin = Math.sqrt(usualTMin ** 2 + 2 * Math.log(strictness));
  const steps = all.filter(({ weight }) => weight > 0);
  const count = steps.length;
  // Most series are steady. No two means differ more than the extremes do.
  const means = steps.map(({ sum, weight }) => Math.max(0, sum / weight) + rule.offset);
  const mayBeNew = rule.reportsNew && steps[0]?.sum === 0 && steps.some(({ sum }) => sum > 0);
  if (!mayBeNew && Math.max(...means) < rule.ratioMin * Math.min(...means)) return undefined;
  const sign = rule.direction === 'up' ? 1 : -1;
  const scaled = ({ sum, weight }: Step) =>
    rule.scale === 'seconds' ? Math.log(Math.max(0, sum / weight) + rule.offset) : sum / weight;
  const levels = steps.map(scaled);
  const weights = runningTotals(steps.map(({ weight }) => weight));
  const sums = runningTotals(steps.map(({ sum }) => sum));
  const values = runningTotals(steps.map((step) => scaled(step) * step.weight));
  const totalWeight = weights[count]!;
  const mean = values[count]! / totalWeight;
  const squares = steps.reduce((total, step) => total + step.weight * (scaled(step) - mean) ** 2, 0);
  // Counts vary at least as a Poisson process does.
  const varianceMin = rule.scale === 'seconds' ? logVarianceMin : mean;

  let best: { t: number; endMs: number; isChance: boolean; change: ChangePoint } | undefined;
  for (let first = earlierStepsMin; first < count; first++) {
    const before = Math.max(0, sums[first]! / weights[first]!);
    for (let end = first + changedStepsMin; end <= count; end++) {
      // One good step at the end is no recovery.
      if (end === count - 1) continue;
      const weight = weights[end]! - weights[first]!;
      const value = values[end]! - values[first]!;
      const difference = value / weight - (values[count]! - value) / (totalWeight - weight);
      const explained = difference ** 2 / (1 / weight + 1 / (totalWeight - weight));
      const variance = Math.max(varianceMin, (squares - explained) / (count - 2));
      if (!(sign * difference > 0)) continue;
      const t = Math.sqrt(explained / variance);
      // A change has ended only if that fits clearly better.
      const penalty = end === count ? 1 : 1.25;
      const fit = t / penalty;
      if ((best && fit <= best.t) || (fit < tMin && !mayBeNew)) continue;
      const sum = sums[end]! - sums[first]!;
      const after = Math.max(0, sum / weight);
      const size = sign * Math.log2((after + rule.offset) / (before + rule.offset));
      const share = weight / totalWeight;
      const isOnly = sum === sums[count] && sum >= newEventsMin;
      const isNew =
        rule.reportsNew && isOnly && strictness * share ** sum <= newChanceMax[end === count ? 'lasting' : 'ended'];
      if (!isNew && (fit < tMin || size < Math.log2(rule.ratioMin))) continue;
      const isRise = rule.scale === 'count' && rule.direction === 'up';
      if (!isNew && isRise && Math.sqrt(devianceOf(sum, sums[count]!, share)) / penalty < tMin) continue;
      const isChance =
        rule.scale === 'seconds' && chanceOfOutliers(levels, { first, end }, value / weight) > outlierChanceMax;
      const endMs = steps[end - 1]!.end * 1000;
      const toMs = end === count ? undefined : endMs;
      const certainty = Math.min(1, fit / (2 * tMin));
      best = {
        t: fit,
        endMs,
        isChance,
        change: { fromMs: steps[first]!.start * 1000, toMs, before, after, size, certainty },
      };
    }
  }
  return best && !best.isChance && best.endMs > earliestMs ? best.change : undefined;
}
