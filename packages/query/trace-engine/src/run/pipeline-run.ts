import { allRows, isEmpty, type Mask, TimeSlice } from '@signaldb/query-kit';
import { type FieldExpression, isOfSpanAlone, type Pipeline, planOf } from '@signaldb/traceql';
import { mayMatch } from '../filter/may-match.ts';
import { selectSpans } from '../filter/select-spans.ts';
import { evaluatePipeline } from '../pipeline/evaluate-pipeline.ts';
import { spansetsOfTraces } from '../pipeline/spansets.ts';
import type { GroupTraces } from '../spans/group-traces.ts';
import type { Spans } from '../spans/spans.ts';
import { gatherTraces } from './gather-traces.ts';
import { pathsOfExpression } from './paths.ts';
import { groupsAhead } from './read-ahead.ts';
import { keptSelection, keyOfQuery, selectsNothing } from './selections.ts';
import { readSpans, type SpanGroup } from './span-group.ts';
import { TraceLimit } from './trace-limit.ts';
import type { PlacesInUse, TracePlaces } from './trace-places.ts';

/** The spans of a tenant. */
export interface SpansOfTenant {
  /** All groups that may contain a part of a trace, including those outside the time range. */
  readonly groups: readonly SpanGroup[];
  readonly places: TracePlaces;
  /** Limits the spans of a trace that is in several groups. Default: there is no limit. */
  readonly traceLimit?: TraceLimit | undefined;
}

/** Spans, and those of them that a pipeline has selected. */
export interface Found {
  readonly spans: Spans;
  /** May be changed. */
  readonly mask: Mask;
  /** The group of the spans. Absent if they were collected from several groups. */
  readonly group?: SpanGroup;
  /** The same for the same selection in the same group. Absent if it isn't kept. */
  readonly selection?: string | undefined;
}

/** If a group shares more traces than this with others, its selected spans aren't kept. */
const sharedMax = 1000;

/** What to do with a group. */
export type Next = 'read' | 'skip' | 'stop';

export interface Visits {
  /** Called before each group. Default: all are read. */
  readonly begin?: (group: SpanGroup) => Next;
  /** Whether a group will be read, as far as is known. Default: it will. */
  readonly isNeeded?: (group: SpanGroup) => boolean;
  /** Finds groups in which no span meets a condition. It is called once, after a group without a match. */
  readonly ruleOut?: (groups: readonly SpanGroup[], condition: FieldExpression) => Promise<readonly SpanGroup[]>;
}

export interface PipelineRunOptions {
  readonly pipeline: Pipeline;
  /** All columns of a group that are needed for the result. */
  readonly paths: (group: SpanGroup) => readonly string[];
  /** Whether only complete traces are returned, even if the pipeline doesn't need them. */
  readonly wantsWholeTraces?: boolean | undefined;
  /** Tells which groups contain which traces. Only called if needed. */
  readonly places: () => Promise<PlacesInUse>;
  /** Applies to traces in several groups. Default: there is none. */
  readonly limit?: TraceLimit | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a pipeline over row groups, one by one. Most traces of a group have all their spans in it, so the pipeline runs
 * over all of them at once. The other traces are first collected from their groups, unless the pipeline evaluates each
 * span on its own.
 */
export class PipelineRun {
  readonly #options: PipelineRunOptions;
  /** Traces from several groups that have been processed. */
  readonly #done = new Set<string>();
  #groups: ReadonlySet<SpanGroup> = new Set();
  readonly #looksAtSpans: boolean;
  readonly #slice: TimeSlice;
  /** A condition that selected spans meet, as far as it can be checked without the rest of their trace. */
  readonly #found: FieldExpression | undefined;
  readonly #foundKey: string | undefined;
  readonly #pipelineKey: string | undefined;

  constructor(options: PipelineRunOptions) {
    this.#options = options;
    this.#slice = new TimeSlice(options.signal);
    const plan = planOf(options.pipeline);
    this.#looksAtSpans = plan.isOfSpanAlone && !options.wantsWholeTraces;
    this.#found = isOfSpanAlone(plan.found) ? plan.found : undefined;
    this.#foundKey = keyOfQuery(this.#found);
    this.#pipelineKey = this.#looksAtSpans ? undefined : keyOfQuery(options.pipeline);
  }

  /** If the selected spans of a group are always the same and yielded together: the name of this selection. */
  get selection(): string | undefined {
    return this.#looksAtSpans ? this.#foundKey : undefined;
  }

  /** Selects spans of the groups, one group after the other. Traces in several groups are evaluated as a whole. */
  async *findIn(groups: readonly SpanGroup[], { begin, isNeeded, ruleOut }: Visits = {}): AsyncGenerator<Found> {
    const { paths, signal } = this.#options;
    this.#groups = new Set(groups);
    let ruledOut: ReadonlySet<SpanGroup> | undefined;
    const selectsSome = (group: SpanGroup): boolean =>
      !ruledOut?.has(group) && !selectsNothing(group.rows, this.#foundKey) && mayMatch(group.rows, this.#found);
    const willRead = (group: SpanGroup): boolean => selectsSome(group) && isNeeded?.(group) !== false;
    // The ids of spans are a third of a file. While no span matches, only the columns of the condition are fetched.
    const tested = this.#found && pathsOfExpression(this.#found);
    let isMatching = true;
    const pathsOf = (group: SpanGroup) => (!willRead(group) ? undefined : isMatching ? paths(group) : tested);
    for await (const [group] of groupsAhead(groups, { pathsOf, bytesMax: this.#options.limit?.sideBytesMax, signal })) {
      const next = begin?.(group) ?? 'read';
      if (next === 'stop') return;
      signal?.throwIfAborted();
      await this.#slice.pause();
      if (next === 'skip' || !selectsSome(group)) continue;
      let spans = await readSpans(group, isMatching ? paths(group) : tested!, signal);
      const candidates = this.#found
        ? keptSelection(spans, this.#foundKey, () => selectSpans(spans, this.#found))
        : allRows(spans.rows);
      const hasCandidates = !isEmpty(candidates);
      if (hasCandidates && !isMatching) spans = await readSpans(group, paths(group), signal);
      isMatching = hasCandidates || tested === undefined;
      if (hasCandidates) yield* this.#findInGroup(group, spans, candidates);
      else if (ruleOut && this.#found)
        ruledOut ??= new Set(await ruleOut(groups.slice(groups.indexOf(group) + 1), this.#found));
    }
  }

  async *#findInGroup(group: SpanGroup, spans: Spans, candidates: Mask): AsyncGenerator<Found> {
    const { pipeline, places } = this.#options;
    if (this.#looksAtSpans) {
      yield { spans, group, mask: candidates, selection: this.#foundKey };
      return;
    }
    const { traces } = spans;
    const fingerprints = await (await places()).sharedIn(group);
    const shared = [...fingerprints].flatMap((fingerprint) => traces.withFingerprint(fingerprint));
    shared.sort((a, b) => a - b);
    const rowsOf = (trace: number) => traces.rows.subarray(traces.starts[trace], traces.starts[trace + 1]);
    const numbers = shared.filter((trace) => rowsOf(trace).some((row) => candidates[row] === 1));
    for await (const gathered of this.#gather(traces, this.#notDone(traces, numbers)))
      yield { spans: gathered, mask: evaluatePipeline(gathered, pipeline).mask };
    const select = () => {
      const whole = allRows(spans.rows);
      for (const trace of shared) for (const row of rowsOf(trace)) whole[row] = 0;
      return evaluatePipeline(spans, pipeline, spansetsOfTraces(spans, whole)).mask;
    };
    const key = this.#pipelineKey && shared.length <= sharedMax ? `${this.#pipelineKey} without ${shared}` : undefined;
    const mask = keptSelection(spans, key, select);
    if (!isEmpty(mask)) yield { spans, group, mask, selection: key };
  }

  #notDone(traces: GroupTraces, numbers: readonly number[]): number[] {
    return numbers.filter((trace) => {
      const id = traces.id(trace);
      if (this.#done.has(id)) return false;
      this.#done.add(id);
      return true;
    });
  }

  async *#gather(traces: GroupTraces, numbers: readonly number[]): AsyncGenerator<Spans> {
    const { paths, places, limit = new TraceLimit(), signal } = this.#options;
    if (numbers.length === 0) return;
    const isBeside = (group: SpanGroup): boolean => !this.#groups.has(group);
    yield* gatherTraces(traces, numbers, { places: await places(), paths, limit, isBeside, signal });
  }
}
