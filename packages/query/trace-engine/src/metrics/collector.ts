import type { Mask } from '@signaldb/query-kit';
import type { SpanGroup } from '../run/span-group.ts';
import type { Spans } from '../spans/spans.ts';

/** Collects matching spans, group by group. */
export interface Collector {
  /** The columns of a group that the collector reads. */
  readonly paths: (group: SpanGroup) => readonly string[];
  /** Whether it needs information that requires all spans of a trace. */
  readonly needsWholeTraces: boolean;
  /** `selection` is the same for the same mask of the same spans. */
  add(spans: Spans, mask: Mask, selection?: string): void | Promise<void>;
  /** Whether the result for a selection of a group is kept from an earlier query. */
  hasKept?(group: SpanGroup, selection: string): boolean;
  /** Adds the kept result. Returns false if there is none. */
  addKept?(group: SpanGroup, selection: string): boolean;
}
