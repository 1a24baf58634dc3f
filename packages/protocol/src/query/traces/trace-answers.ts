// The rows with which a querier answers tickets of the Tempo API, apart from traces by id. The router makes Tempo's JSON from them.
import {
  answerRows,
  integerColumn,
  jsonColumn,
  numbersColumn,
  optionalTextColumn,
  textColumn,
} from '../answer-rows.ts';

/** An attribute or a label in OTLP's JSON. */
export interface KeyValueJson {
  readonly key: string;
  /** Such as `{ stringValue: 'shop' }`. */
  readonly value: Readonly<Record<string, unknown>>;
}

/** Spans of a trace that a search has selected, in Tempo's JSON. */
export interface SpanSetJson {
  readonly spans: readonly {
    readonly spanID: string;
    readonly name?: string;
    readonly startTimeUnixNano: string;
    readonly durationNanos: string;
    readonly attributes: readonly KeyValueJson[];
  }[];
  /** How many spans there are, of which `spans` has the first ones. */
  readonly matched: number;
  readonly attributes?: readonly KeyValueJson[];
}

/** The number of spans of each service. */
export type ServiceStats = Readonly<Record<string, { readonly spanCount: number; readonly errorCount: number }>>;

/** The answer to `search`: a row for each trace, in the order of the result. */
export const searchRows = answerRows({
  traceId: textColumn,
  rootServiceName: optionalTextColumn,
  rootTraceName: optionalTextColumn,
  /** Nanoseconds since 1970. */
  startTime: integerColumn,
  durationMs: integerColumn,
  /** Undefined if the search was by tags. */
  spanSets: jsonColumn<readonly SpanSetJson[] | undefined>(),
  serviceStats: jsonColumn<ServiceStats>(),
});

/** A span that is an example for a sample. */
export interface ExemplarJson {
  readonly traceId: string;
  readonly spanId: string;
  /** Nanoseconds since 1970, as text. */
  readonly startNs: string;
  readonly value: number;
}

/** The answer to `metrics`: a row for each series. */
export const metricsRows = answerRows({
  labels: jsonColumn<readonly KeyValueJson[]>(),
  /** The time of the first sample, in nanoseconds since 1970. */
  firstTime: integerColumn,
  /** Nanoseconds between two samples. */
  step: integerColumn,
  samples: numbersColumn,
  exemplars: jsonColumn<readonly ExemplarJson[]>(),
});

/** The answer to `tags`: a row for each name. */
export const tagRows = answerRows({ scope: textColumn, name: textColumn });

/** A list of a tag's values ends with the value with which it reaches this size. */
export const tagValueBytesMax = 4_000_000;

/** The answer to `tag_values`: a row for each value, with its type in TraceQL. */
export const tagValueRows = answerRows({ type: textColumn, value: textColumn });
