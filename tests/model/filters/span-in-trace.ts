import type { SpanItem } from '../data/spans.ts';
import { hexId, signed } from '../expected/row.ts';

/** Properties of a whole trace. */
export interface TraceFacts {
  /** The name of the earliest span without a parent. Null if the trace has none. */
  readonly rootName: string | null;
  /** Also null if the root's resource has no service name, or one that isn't a text. */
  readonly rootService: string | null;
  /** The time from the earliest start to the latest end, in nanoseconds, limited to what can be stored. */
  readonly duration: bigint;
  /** The latest end of a span. */
  readonly end: bigint;
  /** The number of children by span id, for spans that have any. */
  readonly childCounts: ReadonlyMap<string, bigint>;
}

/** A span with the properties of its trace. */
export interface SpanInTrace extends SpanItem {
  readonly trace: TraceFacts;
}

export const startOf = ({ record }: SpanItem): bigint => signed(record.startTimeUnixNano);
export const spanIdOf = ({ record }: SpanItem): string => hexId(record.spanId, 8)!;
const parentOf = ({ record }: SpanItem): string | null => hexId(record.parentSpanId, 8);

/** The service name of a span: the first attribute `service.name` of its resource, if it is a text. */
export function serviceOf({ resource }: SpanItem): string | null {
  const value = resource.attributes.find(({ key }) => key === 'service.name')?.value?.value;
  return value?.$case === 'stringValue' ? value.value : null;
}

/** Groups spans by trace id. The spans of each trace are sorted by start time. */
export function tracesOf(spans: readonly SpanItem[]): Map<string, SpanInTrace[]> {
  const byId = Map.groupBy([...spans].sort(byStart), ({ record }) => hexId(record.traceId, 16)!);
  const withFacts = [...byId].map(([id, items]) => {
    const trace = factsOf(items);
    return [id, items.map((item) => ({ ...item, trace }))] as const;
  });
  return new Map(withFacts);
}

function byStart(a: SpanItem, b: SpanItem): number {
  const [x, y] = [startOf(a), startOf(b)];
  return x === y ? (spanIdOf(a) < spanIdOf(b) ? -1 : 1) : x < y ? -1 : 1;
}

const latest = 2n ** 63n - 1n;
const least = (a: bigint, b: bigint) => (a < b ? a : b);

function factsOf(spans: readonly SpanItem[]): TraceFacts {
  const root = spans.find((span) => parentOf(span) === null);
  // A span that ends before it starts has no duration. No span ends after the latest time that can be stored.
  const ends = spans.map((span) => {
    const length = signed(span.record.endTimeUnixNano - span.record.startTimeUnixNano);
    return least(startOf(span) + (length > 0 ? length : 0n), latest);
  });
  const end = ends.reduce((a, b) => (a > b ? a : b));
  const childCounts = new Map<string, bigint>();
  for (const span of spans) {
    const parent = parentOf(span);
    if (parent !== null) childCounts.set(parent, (childCounts.get(parent) ?? 0n) + 1n);
  }
  return {
    rootName: root?.record.name ?? null,
    rootService: root ? serviceOf(root) : null,
    duration: least(end - startOf(spans[0]!), latest),
    end,
    childCounts,
  };
}
