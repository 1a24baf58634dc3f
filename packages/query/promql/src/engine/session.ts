// The state of one running query: its options, its limits and its annotations.

import { QueryError } from '@signaldb/query-kit/errors';
import { positionIn } from '@signaldb/query-kit/syntax';
import { stepsMax } from '@signaldb/query-kit/time';
import type { Expression } from '../parse/ast.ts';
import { positionText } from '../parse/lexer.ts';
import type { Annotation } from '../vector/annotations.ts';
import { Budget, type BudgetMark } from '../vector/budget.ts';
import { Frame, type Grid } from '../vector/frame.ts';
import type { SeriesSource } from './source.ts';

/** The limits of one query. */
export interface Limits {
  /** The samples in memory at one time, of 8 to 12 bytes each. */
  readonly samplesMax: number;
  /** The series that all selectors read together. */
  readonly seriesMax: number;
  /** The steps of a range query after its first. Those of subqueries count as samples. */
  readonly stepsMax: number;
}

/** What a query has used of its limits, each as a share from 0 to 1. */
export interface Usage {
  readonly samples: number;
  readonly series: number;
}

/** What a session had counted at some moment. */
interface Mark {
  readonly budget: BudgetMark;
  readonly series: number;
  /** With those that don't count towards the limit. */
  readonly readSeries: number;
}

/** How a query is run. */
export interface QueryOptions {
  readonly source: SeriesSource;
  /** Whether an instant query that is only a selector returns a matrix, with each sample at its own time. */
  readonly keepsSampleTimes?: boolean | undefined;
  /** The query's syntax tree, if the caller has parsed it. */
  readonly expression?: Expression;
  readonly limits?: Partial<Limits>;
  /** Whether `seriesMax` counts only the results of aggregations that take one series at a time. Default: only for long windows. */
  readonly streamsAggregations?: boolean;
  /** Whether steps that exceed a limit together, also those of a subquery, are evaluated in parts. */
  readonly dividesSteps?: boolean;
  /** Whether a range query has so many rows that its steps are divided from the start. Its windows must be short. */
  readonly isLarge?: boolean;
  /** How far a selector looks back for a sample. The default is 5 minutes. */
  readonly lookbackMs?: number;
  /** The step of a subquery that has none. The default is 1 minute. */
  readonly subqueryStepMs?: number;
  /** Stops the query, which then throws the signal's reason. */
  readonly signal?: AbortSignal;
  /** Called during long computations. It should let the event loop run, so that a timeout can abort the signal. */
  readonly pause?: () => Promise<void>;
  /** Called when a range query has succeeded. */
  readonly onUsage?: (usage: Usage) => void;
}

const defaultLimits: Limits = { samplesMax: 50_000_000, seriesMax: 1_000_000, stepsMax };
/** The greatest number of warnings in a result, and of infos. */
const annotationsMax = 10;
/** Nested subqueries would multiply the attempts of a query that can't succeed. */
const divisionsMax = 64;

/** One running query. */
export class Session {
  readonly options: QueryOptions;
  readonly limits: Limits;
  readonly budget: Budget;
  /** What `start()`, `end()` and `step()` refer to. */
  readonly edgesMs: { readonly start: number; readonly end: number; readonly step: number };
  readonly #query: string;
  readonly #annotations = { warning: new Map<string, number>(), info: new Map<string, number>() };
  #series = 0;
  /** The most series of an earlier part. */
  #seriesPeak = 0;
  #divisions = 0;
  /** The number of series that were aggregated without counting towards the limit. */
  streamedSeries = 0;

  constructor(query: string, edgesMs: Session['edgesMs'], options: QueryOptions) {
    this.options = options;
    this.limits = { ...defaultLimits, ...options.limits };
    this.budget = new Budget(this.limits.samplesMax, async () => {
      await options.pause?.();
      options.signal?.throwIfAborted();
    });
    this.edgesMs = edgesMs;
    this.#query = query;
  }

  /** Creates the frame for an operator. Its annotations refer to the given offset in the query. */
  frame(grid: Grid, offset: number): Frame {
    return new Frame(grid, this.budget, (annotation: Annotation, position = offset) => {
      const known = this.#annotations[annotation.startsWith('PromQL info') ? 'info' : 'warning'];
      if (known.size <= annotationsMax && !known.has(annotation)) known.set(annotation, position);
    });
  }

  /** The distinct annotations of one level, each with its position. */
  annotations(level: 'warning' | 'info'): string[] {
    return Array.from(this.#annotations[level], ([text, offset], i) =>
      i < annotationsMax
        ? `${text} (${positionText(positionIn(this.#query, offset))})`
        : `more ${level} annotations omitted`,
    );
  }

  get usage(): Usage {
    return {
      samples: this.budget.peakShare,
      series: Math.max(this.#series, this.#seriesPeak) / this.limits.seriesMax,
    };
  }

  mark(): Mark {
    return { budget: this.budget.mark(), series: this.#series, readSeries: this.#series + this.streamedSeries };
  }

  /** Forgets the samples and series since a mark. They stay in `usage`, unless their evaluation has failed. */
  resetTo(mark: Mark, { hasFailed }: { readonly hasFailed: boolean }): void {
    this.budget.resetTo(mark.budget, hasFailed);
    if (!hasFailed) this.#seriesPeak = Math.max(this.#seriesPeak, this.#series);
    this.#series = mark.series;
  }

  /** Counts a failed attempt, and returns whether smaller parts may be tried. */
  mayDivide(): boolean {
    return this.options.dividesSteps === true && ++this.#divisions <= divisionsMax;
  }

  get seriesAvailable(): number {
    return this.limits.seriesMax - this.#series;
  }

  /** @throws QueryError if the series exceed the limit */
  countSeries(count: number): void {
    this.#series += count;
    if (this.seriesAvailable >= 0) return;
    throw new QueryError(
      'LIMIT',
      `the query selects more than ${this.limits.seriesMax} series; add label matchers`,
      'seriesMax',
    );
  }
}
