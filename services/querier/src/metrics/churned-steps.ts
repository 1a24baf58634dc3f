// With churn, a long range has many times the series of any moment. If they are too many for one evaluation, its parts
// are evaluated one after the other. So are those of a large range, whose batches would read the same pages many times.
import { type Times, tooManySamples, tooManySeries } from '@signaldb/metric-engine';
import { joinSteps, type QueryResult, sizeOf, type Usage } from '@signaldb/promql';
import { QueryError } from '@signaldb/query-kit/errors';

/** Evaluates the steps within some times. */
export type EvaluateSteps = (steps: Times, onUsage?: (usage: Usage) => void) => Promise<QueryResult>;

interface Division {
  readonly stepMs: number;
  /** The joined result has to keep these too. */
  readonly seriesMax: number;
  readonly samplesMax: number;
  /** Whether the range has so many rows that it is divided from the start. The query's windows must be short. */
  readonly isLarge?: boolean;
}

/** Shorter ranges have too little churn for another attempt. */
const dividedMsMin = 3_600_000;
/** Each failed attempt reads indexes, so the parts shrink fast. */
const divisor = 4;
/** The first part of a large range. The others are sized by its series, so that each has about this many hours of series. */
const firstPartMs = 6 * 3_600_000;
const partSeriesMs = 100_000 * 3_600_000;
const growthMax = 16;

const hasTooManySeries = (error: unknown): boolean => error instanceof QueryError && error.limit === 'seriesMax';

/** Evaluates ever shorter parts, until their series fit. The query must not depend on its range. */
export function inFittingParts(
  evaluate: EvaluateSteps,
  { stepMs, seriesMax, samplesMax, isLarge }: Division,
): EvaluateSteps {
  /** @param cause the error of the undivided range, if it was tried */
  async function divided(range: Times, cause: unknown, onUsage?: (usage: Usage) => void): Promise<QueryResult> {
    const shorter = ({ startMs, endMs }: Times, error: unknown): number => {
      if (!hasTooManySeries(error) || endMs - startMs < Math.max(stepMs, dividedMsMin)) throw error;
      return Math.ceil((Math.floor((endMs - startMs) / stepMs) + 1) / divisor);
    };
    const peak = { samples: 0, series: 0 };
    const note = ({ samples, series }: Usage): void => {
      peak.samples = Math.max(peak.samples, samples);
      peak.series = Math.max(peak.series, series);
    };
    let joined: QueryResult | undefined;
    let steps = cause ? shorter(range, cause) : Math.ceil(firstPartMs / stepMs);
    for (let startMs = range.startMs; startMs <= range.endMs; ) {
      const part = { startMs, endMs: Math.min(range.endMs, startMs + (steps - 1) * stepMs) };
      let selected = 0;
      try {
        const result = await evaluate(part, (usage) => {
          selected = usage.series * seriesMax;
          note(usage);
        });
        joined = joined
          ? joinSteps([
              { ...range, result: joined },
              { ...part, result },
            ])
          : result;
      } catch (error) {
        steps = shorter(part, error);
        continue;
      }
      const series = 'series' in joined ? joined.series : [];
      note({ samples: sizeOf(series) / samplesMax, series: series.length / seriesMax });
      if (peak.samples > 1) throw cause ?? tooManySamples(samplesMax);
      if (peak.series > 1) throw cause ?? tooManySeries(seriesMax);
      startMs += steps * stepMs;
      if (!cause)
        steps = Math.ceil(Math.min(growthMax * steps, Math.max(dividedMsMin, partSeriesMs / selected) / stepMs));
    }
    onUsage?.(peak);
    return joined!;
  }

  return (range, onUsage) =>
    isLarge && range.endMs - range.startMs > 2 * firstPartMs
      ? divided(range, undefined, onUsage)
      : evaluate(range, onUsage).catch((error) => divided(range, error, onUsage));
}
