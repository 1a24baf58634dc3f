// Makes a sample of a line: its value, and the labels of its series.

import type { Grouping, Labels } from '@signaldb/promql/vector';
import { QueryError } from '@signaldb/query-kit/errors';
import type { RangeAggregation, Stage, Unwrap } from '../ast.ts';
import { converter } from '../pipeline/label-filter.ts';
import type { Line } from '../pipeline/line.ts';
import { compileStages } from '../pipeline/steps.ts';
import {
  isParser,
  type Names,
  namesInFilter,
  namesRead,
  namesUsed,
  readsLine,
  storedSearches,
} from '../pipeline/usage.ts';
import { unitOf } from '../scan/fields.ts';
import { quote } from '../values/quote.ts';
import { secondsOf } from '../values/units.ts';

/** How the lines of a range aggregation become samples. */
export interface Sampling {
  readonly stages: readonly Stage[];
  readonly value: 'one' | 'bytes' | Unwrap;
  readonly grouping: Grouping;
  /** The labels on which samples depend, apart from those that `storedSearches` read. */
  readonly wanted: Names;
  /** See `LineOptions`. */
  readonly awaited: Names;
}

const filterStages = (unwrap: Unwrap | undefined): Stage[] =>
  unwrap?.filters.map((filter) => ({ type: 'label-filter', filter })) ?? [];

/**
 * Plans the samples of a range aggregation. A parser reads only as much of a line as the query needs, as in Loki. So
 * `sum(count_over_time({…} | json [1m]))`, which needs no field, also counts lines that aren't JSON.
 */
export function samplingOf(range: RangeAggregation): Sampling {
  const { operator, logs, unwrap, grouping: own, isGroupedEarly } = range;
  const given = operator === 'absent_over_time' ? { without: false, names: [] } : (own ?? { without: true, names: [] });
  const grouping = given.without && unwrap ? { without: true, names: [...given.names, unwrap.name] } : given;
  const value = unwrap ?? (operator.startsWith('bytes') ? 'bytes' : 'one');
  const results = grouping.without
    ? undefined
    : new Set([...grouping.names, ...(unwrap ? [unwrap.name, ...unwrap.filters.flatMap(namesInFilter)] : [])]);
  // A count doesn't depend on the text of the lines, so a format that no later stage reads is left out.
  const lastReader =
    value === 'bytes'
      ? Infinity
      : logs.stages.findLastIndex((stage) => stage.type !== 'line_format' && readsLine(stage));
  const used = logs.stages.filter(({ type }, i) => type !== 'line_format' || i < lastReader);
  const searches = storedSearches(used);
  const others = used.filter((stage) => !searches.includes(stage));
  const wanted = namesUsed(others, results && new Set([...results, '__error__']));
  const read = others.map(namesRead);
  const mayStopEarly = results && !read.includes(undefined) && !isGroupedEarly;
  const awaited = mayStopEarly ? new Set([...results, ...read.flatMap((names) => names!)]) : undefined;
  const stages = awaited?.size === 0 ? used.filter((stage) => !isParser(stage)) : used;
  return { stages, value, grouping, wanted: wanted && (unwrap ? new Set([...wanted, unwrap.name]) : wanted), awaited };
}

function compileUnwrap(line: Line, unwrap: Unwrap): () => number | undefined {
  const label = line.pin(unwrap.name);
  const unit = unitOf(unwrap);
  const convert = converter(unit);
  const passes = compileStages(line, filterStages(unwrap));
  return () => {
    if (!label.value) return undefined;
    const value = convert(label.value);
    if (typeof value === 'string') line.fail('SampleExtractionErr', value);
    if (!passes()) return undefined;
    return typeof value === 'string' ? 0 : unit === 'duration' ? secondsOf(value) : value;
  };
}

/** Returns a function that runs the pipeline on the current line. It gives the sample's value, if there is a sample. */
export function compileSampler(
  line: Line,
  { stages, value }: Pick<Sampling, 'stages' | 'value'>,
): () => number | undefined {
  const run = compileStages(line, stages);
  const measure =
    value === 'one' ? () => 1 : value === 'bytes' ? () => line.end - line.start : compileUnwrap(line, value);
  return () => (run() ? measure() : undefined);
}

/** The labels of the current line's series. Unlike in PromQL, an empty label is not the same as none. */
export function seriesLabels(line: Line, { without, names }: Grouping): Labels {
  const kept = line.listed.filter(({ name, value }) => value !== undefined && names.includes(name) !== without);
  return kept.sort((a, b) => (a.name < b.name ? -1 : 1)).flatMap(({ name, value }) => [name, value!]);
}

/** The error that fails a metric query because the current line still has `__error__` at the end of the pipeline. */
export function pipelineError(line: Line): QueryError {
  const labels = [...line.all()]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}=${quote(value.slice(0, 200))}`);
  const error = line.error.value!;
  return new QueryError(
    'EXECUTION',
    `pipeline error: '${error}' for series: '{${labels.slice(0, 50).join(', ')}}'. To skip lines with this error, add | __error__!="${error}" after the stage that fails. To skip all lines with errors, add | __error__="".`,
  );
}
