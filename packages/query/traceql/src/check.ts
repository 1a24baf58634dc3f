// Checks and resolves complete queries, for evaluation.

import { positionIn } from '@signaldb/query-kit/syntax';
import type {
  Aggregate,
  Field,
  FieldExpression,
  Hints,
  Literal,
  Pipeline,
  ScalarExpression,
  SeriesExpression,
  SeriesOperand,
  SpansetExpression,
  Stage,
} from './ast.ts';
import { typeError } from './errors.ts';
import { labelOf } from './format.ts';
import { comparisons } from './operators.ts';
import { parse } from './parse/parse.ts';
import { fieldsOfPipeline, isField, type PipelinePlan, planOf } from './plan.ts';
import { ExpressionResolver } from './resolve.ts';
import { checkFilter, checkNamesField, checkNumber, typeOf } from './types.ts';

/** A query for traces, checked and resolved. Plain data. */
export interface SearchQuery {
  readonly pipeline: Pipeline;
  readonly plan: PipelinePlan;
  /**
   * The fields of the selected spans to include in the answer, without duplicates: first those of the conditions, then
   * those of `select()`.
   */
  readonly selected: readonly Field[];
  /** The order of the traces: `with(order="duration", ascending=true)`. Default: newest first. */
  readonly order: { readonly by: 'time' | 'duration'; readonly ascending: boolean };
  /** `with(total=true)`: the answer includes the total number of matching traces, regardless of its limit. */
  readonly wantsTotal: boolean;
}

/** A query for series, checked and resolved. Plain data. */
export interface MetricsQuery {
  readonly series: SeriesExpression;
  /** The most exemplars that the query asks for: 0 for none, infinity for `exemplars=true`; undefined if it doesn't say. */
  readonly exemplarsMax: number | undefined;
  /** `with(lookback=1h)`: counts and rates also have the series that had spans in this time before the range. */
  readonly lookbackNs?: bigint;
  /** `with(reach=5m)`: the other spans of a trace needn't be looked for further from a counted one. */
  readonly reachNs?: bigint;
  /** `with(time="end")`: a span counts at `countedEndOf`, and not at its start. */
  readonly countsAtEnd?: boolean;
  /** `with(sample=0.1)`: `compare()` may count only this share of the spans. It is 0 for `sample=true`. */
  readonly sampleShareMin?: number;
  /** `with(scan=false)`: only the hours count that the roll-up of calls can answer. */
  readonly isWithoutScan?: boolean;
}

/** Parses and checks a query for traces. @throws ParseError with the position and the reason */
export function parseSearch(text: string): SearchQuery {
  const query = parse(text);
  if (query.kind === 'metrics')
    throw typeError(query.series.at, 'this is a metrics query: a search can’t answer it with traces');
  const pipeline = new QueryChecker().pipeline(query.pipeline);
  const selected = new Map<string, Field>();
  const add = (field: Field) => selected.set(labelOf(field), field);
  fieldsOfPipeline(query.pipeline).forEach(add);
  for (const stage of query.pipeline.stages) if (stage.node === 'select') (stage.fields as Field[]).forEach(add);
  return { pipeline, plan: planOf(pipeline), selected: [...selected.values()], ...searchHints(query.hints, text) };
}

/** Parses and checks a query for series. @throws ParseError with the position and the reason */
export function parseMetricsQuery(text: string): MetricsQuery {
  const query = parse(text);
  if (query.kind === 'search')
    throw typeError(
      query.pipeline.spansets.at,
      'this is a query for traces: a metrics query ends in a metrics function, as in {} | rate()',
    );
  const { exemplars, lookback, reach, scan, time } = query.hints;
  const sampleShareMin = query.series.node === 'compare' ? sampleShareOf(query.hints) : undefined;
  return {
    series: new QueryChecker().series(query.series),
    exemplarsMax: exemplarsOf(exemplars),
    ...(lookback && { lookbackNs: lookbackOf(lookback, text) }),
    ...(reach?.type === 'duration' && reach.value > 0n && { reachNs: reach.value }),
    ...(time && isEnd(time, query.series, text) && { countsAtEnd: true }),
    ...(scan?.type === 'bool' && !scan.value && { isWithoutScan: true }),
    ...(sampleShareMin !== undefined && { sampleShareMin }),
  };
}

/** A value that is neither `true` nor between 0 and 1 leaves the result exact. */
function sampleShareOf(hints: Hints): number | undefined {
  const hint = hints.sample ?? hints.span_sample ?? hints.trace_sample;
  if (hint?.type === 'float') return hint.value > 0 && hint.value < 1 ? hint.value : undefined;
  return isTrue(hint) ? 0 : undefined;
}

function isEnd(hint: Literal, series: SeriesExpression, text: string): boolean {
  const at = positionIn(text, text.search(/\btime\s*=[^{}]*$/));
  if (hint.type !== 'string' || !['start', 'end'].includes(hint.value)) throw typeError(at, 'time is "start" or "end"');
  if (hint.value === 'end' && series.node === 'compare') throw typeError(at, 'compare() counts spans at their start');
  return hint.value === 'end';
}

const lookbackNsMax = 744n * 3_600_000_000_000n;

function lookbackOf(hint: Literal, text: string): bigint {
  if (hint.type === 'duration' && hint.value > 0n && hint.value <= lookbackNsMax) return hint.value;
  throw typeError(positionIn(text, text.lastIndexOf('lookback')), 'lookback is a duration of up to 744h, such as 24h');
}

function exemplarsOf(hint: Literal | undefined): number | undefined {
  if (hint?.type === 'bool') return hint.value ? Number.POSITIVE_INFINITY : 0;
  return hint?.type === 'int' ? Math.max(0, Number(hint.value)) : undefined;
}

const isTrue = (hint: Literal | undefined) => hint?.type === 'bool' && hint.value;

function searchHints({ order, ascending, total }: Hints, text: string): Pick<SearchQuery, 'order' | 'wantsTotal'> {
  const by = order === undefined ? 'time' : order.type === 'string' ? order.value : '';
  if (by !== 'time' && by !== 'duration')
    throw typeError(positionIn(text, text.lastIndexOf('order')), 'order is "time" or "duration"');
  return { order: { by, ascending: isTrue(ascending) }, wantsTotal: isTrue(total) };
}

class QueryChecker {
  readonly #resolver = new ExpressionResolver();

  pipeline({ spansets, stages }: Pipeline): Pipeline {
    return { spansets: this.#spansets(spansets), stages: stages.map((stage) => this.#stage(stage)) };
  }

  #condition(filter: FieldExpression): FieldExpression {
    checkFilter(filter);
    return this.#resolver.condition(filter);
  }

  #spansets(spansets: SpansetExpression): SpansetExpression {
    if (spansets.node === 'filter')
      return spansets.filter ? { ...spansets, filter: this.#condition(spansets.filter) } : spansets;
    if (spansets.node === 'pipeline') return { ...spansets, pipeline: this.pipeline(spansets.pipeline) };
    return { ...spansets, left: this.#spansets(spansets.left), right: this.#spansets(spansets.right) };
  }

  #stage(stage: Stage): Stage {
    switch (stage.node) {
      case 'where':
        return { ...stage, spansets: this.#spansets(stage.spansets) };
      case 'coalesce':
        return stage;
      case 'select':
        for (const field of stage.fields)
          if (!isField(field)) throw typeError(field.at, 'select() takes attributes and fields');
        return stage;
      case 'by':
        for (const field of stage.fields) checkNamesField(field, 'by()');
        return { ...stage, fields: stage.fields.map((field) => this.#resolver.value(field)) };
      case 'scalarFilter':
        return this.#scalarFilter(stage);
    }
  }

  #aggregate(aggregate: Aggregate): Aggregate {
    if (!aggregate.field) return aggregate;
    checkNumber(aggregate.field, `${aggregate.name}()`);
    return { ...aggregate, field: this.#resolver.value(aggregate.field) };
  }

  #scalarFilter(stage: Stage & { node: 'scalarFilter' }): Stage {
    if (comparisons[stage.operator].isForTexts) throw typeError(stage.at, `${stage.operator} is for strings`);
    if (isConstant(stage.left) && isConstant(stage.right))
      throw typeError(stage.at, 'a comparison in a pipeline needs an aggregate such as count()');
    return { ...stage, left: this.#scalar(stage.left), right: this.#scalar(stage.right) };
  }

  #scalar(scalar: ScalarExpression): ScalarExpression {
    switch (scalar.node) {
      case 'aggregate':
        return this.#aggregate(scalar);
      case 'scalar':
        if (typeOf({ node: 'literal', literal: scalar.literal, at: scalar.at }) !== 'number')
          throw typeError(scalar.at, `aggregates are numbers: they can’t go with a ${scalar.literal.type}`);
        return scalar;
      case 'scalarArithmetic':
        return { ...scalar, left: this.#scalar(scalar.left), right: this.#scalar(scalar.right) };
      case 'piped':
        return { ...scalar, pipeline: this.pipeline(scalar.pipeline), value: this.#scalar(scalar.value) };
    }
  }

  series(series: SeriesExpression): SeriesExpression {
    switch (series.node) {
      case 'metrics': {
        const { field, by } = series;
        if (field) checkNumber(field, `${series.function}()`);
        by.forEach(typeOf);
        const resolved = field && { field: this.#resolver.value(field) };
        return { ...series, pipeline: this.pipeline(series.pipeline), ...resolved };
      }
      case 'compare': {
        const selection = series.selection && this.#condition(series.selection);
        return { ...series, pipeline: this.pipeline(series.pipeline), selection };
      }
      case 'topk':
      case 'bottomk':
        return { ...series, series: this.#filterable(series.series) };
      default:
        if (series.node === 'seriesComparison' && comparisons[series.operator].isForTexts)
          throw typeError(series.at, `${series.operator} is for strings`);
        return { ...series, left: this.#operand(series.left), right: this.#operand(series.right) };
    }
  }

  #operand(operand: SeriesOperand): SeriesOperand {
    return operand.node === 'number' ? operand : this.#filterable(operand);
  }

  /** The series of `compare()` count different things, so they can't be ranked or calculated with. */
  #filterable(series: SeriesExpression): SeriesExpression {
    if (series.node !== 'compare') return this.series(series);
    throw typeError(series.at, 'the series of compare() can’t be filtered, ranked or calculated with');
  }
}

function isConstant(scalar: ScalarExpression): boolean {
  if (scalar.node === 'scalarArithmetic') return isConstant(scalar.left) && isConstant(scalar.right);
  return scalar.node === 'scalar';
}
