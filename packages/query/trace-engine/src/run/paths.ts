import { pathOf } from '@signaldb/columns';
import {
  type Compare,
  type Field,
  type FieldExpression,
  fieldsOf,
  fieldsOfPipeline,
  isOfSpanAlone,
  type Metrics,
  type MetricsQuery,
  type Pipeline,
  planOf,
  type SearchQuery,
  type SeriesOperand,
} from '@signaldb/traceql';
import { type ComputedName, sourcesOf } from '../spans/sources.ts';

const identity = ['trace_id', 'span_id', 'parent_span_id', 'start_time'];

/** The columns that determine the order of spans, and their ends. */
const ordered = [...identity, 'duration_ns', 'name', 'service_name'];

/** The columns that link spans to their parents. */
const linked = [...identity, 'kind'];
const numbered = [...ordered, 'kind'];

/** The columns from which fields are computed. */
const computedFrom: Readonly<Record<ComputedName, readonly string[]>> = {
  traceDuration: ordered,
  rootName: ordered,
  rootService: ordered,
  childCount: linked,
  nestedSetLeft: numbered,
  nestedSetRight: numbered,
  nestedSetParent: numbered,
  eventTimeSinceStart: ['start_time', pathOf('events', 'time')],
};

/** The columns with a field's values. */
export function pathsOfField(field: Field): readonly string[] {
  if (field.node === 'parent') return [...linked, ...pathsOfField(field.field)];
  return sourcesOf(field)
    .flat()
    .flatMap((source) => {
      if (source.place === 'column') return [source.path];
      return source.place === 'list' ? [source.keys, source.values] : computedFrom[source.name];
    });
}

export function pathsOfExpression(expression: FieldExpression | undefined): readonly string[] {
  return fieldsOf(expression).flatMap(pathsOfField);
}

/** The columns that a search needs to find traces. */
export function pathsOfSearch({ pipeline, order }: Pick<SearchQuery, 'pipeline' | 'order'>): readonly string[] {
  return [...pathsOfPipeline(pipeline), ...(order.by === 'duration' ? computedFrom.traceDuration : [])];
}

/** The columns that a pipeline needs. */
export function pathsOfPipeline(pipeline: Pipeline): readonly string[] {
  const ids = planOf(pipeline).isPerSpan ? identity : linked;
  return [...new Set([...ids, ...fieldsOfPipeline(pipeline).flatMap(pathsOfField)])];
}

/** The columns that are needed to describe matching traces. */
export function pathsOfDescription({
  pipeline,
  selected,
}: Pick<SearchQuery, 'pipeline' | 'selected'>): readonly string[] {
  const summary = ['name', 'service_name', 'status_code', 'duration_ns'];
  return [...pathsOfPipeline(pipeline), ...selected.flatMap(pathsOfField), ...summary];
}

/** The columns that a metrics function needs. The ids of its exemplars are read afterwards. */
export function pathsOfMetrics(
  { pipeline, field, by }: Metrics,
  { hasExemplars = true, hasSteps = true } = {},
): readonly string[] {
  const fields = [...fieldsOfPipeline(pipeline), ...fieldsOf(field), ...by];
  const isOfSpansAlone = planOf(pipeline).isOfSpanAlone && fields.every(isOfSpanAlone);
  const ofExemplars = hasExemplars ? ['duration_ns'] : [];
  const ofSteps = hasSteps ? ['start_time'] : [];
  return [...(isOfSpansAlone ? ofSteps : pathsOfPipeline(pipeline)), ...fields.flatMap(pathsOfField), ...ofExemplars];
}

/** The columns that contain some paths. */
export const topLevel = (paths: readonly string[]): readonly string[] => [
  ...new Set(paths.map((path) => path.split('\0')[0]!)),
];

/** The top-level columns that a search may read. */
export const columnsOfSearch = (query: SearchQuery): readonly string[] =>
  topLevel([...pathsOfSearch(query), ...pathsOfDescription(query)]);

/** The top-level columns that a metrics query may read; undefined if they can be any. */
export function columnsOfMetrics({ series }: MetricsQuery): readonly string[] | undefined {
  const nodes = spanNodes(series);
  const metrics = nodes.filter((node) => node.node === 'metrics');
  return metrics.length < nodes.length
    ? undefined
    : topLevel(['trace_id', 'span_id', ...metrics.flatMap((node) => pathsOfMetrics(node))]);
}

/** The parts of an expression whose series are calculated from spans. */
export function spanNodes(series: SeriesOperand): readonly (Metrics | Compare)[] {
  if (series.node === 'number') return [];
  if (series.node === 'metrics' || series.node === 'compare') return [series];
  return 'series' in series ? spanNodes(series.series) : [series.left, series.right].flatMap(spanNodes);
}
