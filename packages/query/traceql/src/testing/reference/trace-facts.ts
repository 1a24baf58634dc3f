import type { Relation } from '../../ast.ts';
import { kindCodes } from '../../intrinsics.ts';
import { compareText } from '../../values/values.ts';
import type { PlainSpan, PlainTrace } from './plain-trace.ts';

/** The position of a span in the tree, as in `nestedSetLeft` and the other fields. */
export interface TreeNumbers {
  readonly left: bigint;
  readonly right: bigint;
  /** The parent's `left`, or -1 for a root. All three are 0 for a span that can't be reached from a root. */
  readonly parent: bigint;
}

/** The ids that relate a span to others. */
type Ids = Pick<PlainSpan, 'spanId' | 'parentSpanId'>;

const intMax = 2n ** 63n - 1n;
const unnumbered: TreeNumbers = { left: 0n, right: 0n, parent: 0n };

/** Information about a whole trace. No definition depends on the order in which spans are stored. */
export class TraceFacts {
  readonly trace: PlainTrace;
  /** The earliest span without a parent id. Undefined if there is none. */
  readonly root: PlainSpan | undefined;
  readonly #ids: ReadonlyMap<PlainSpan, Ids>;
  readonly #byId: ReadonlyMap<string, readonly PlainSpan[]>;
  #numbers: ReadonlyMap<PlainSpan, TreeNumbers> | undefined;

  constructor(trace: PlainTrace) {
    this.trace = trace;
    this.root = trace.spans.filter((span) => span.parentSpanId === undefined).toSorted(inOrder)[0];
    this.#ids = separateServers(trace.spans);
    this.#byId = Map.groupBy(trace.spans, (span) => this.#idsOf(span).spanId);
  }

  #idsOf(span: PlainSpan): Ids {
    return this.#ids.get(span) ?? span;
  }

  get startNs(): bigint {
    return this.trace.spans.map(({ startNs }) => startNs).reduce((a, b) => (a < b ? a : b));
  }

  /** The time from the first start to the last end. A span that ends before it starts counts as having no duration. */
  get durationNs(): bigint {
    const ends = this.trace.spans.map(({ startNs, durationNs }) => startNs + (durationNs > 0n ? durationNs : 0n));
    const last = ends.reduce((a, b) => (a > b ? a : b));
    const duration = (last > intMax ? intMax : last) - this.startNs;
    return duration > intMax ? intMax : duration;
  }

  parentsOf(span: PlainSpan): readonly PlainSpan[] {
    const { spanId, parentSpanId } = this.#idsOf(span);
    return parentSpanId === undefined || parentSpanId === spanId ? [] : (this.#byId.get(parentSpanId) ?? []);
  }

  childrenOf(parent: PlainSpan): readonly PlainSpan[] {
    return this.trace.spans.filter((span) => this.isRelated(parent, '>', span));
  }

  /** Whether `b` has the relation to `a`: `a > b` holds if `b` is a child of `a`. */
  isRelated(spanA: PlainSpan, relation: Relation, spanB: PlainSpan): boolean {
    const [a, b] = [this.#idsOf(spanA), this.#idsOf(spanB)];
    if (a.spanId === b.spanId) return false;
    switch (relation) {
      case '>':
        return b.parentSpanId === a.spanId;
      case '<':
        return a.parentSpanId === b.spanId;
      case '>>':
        return this.#ancestorIds(spanB).has(a.spanId);
      case '<<':
        return this.#ancestorIds(spanA).has(b.spanId);
      case '~':
        return a.parentSpanId !== undefined && a.parentSpanId === b.parentSpanId;
    }
  }

  #ancestorIds(span: PlainSpan): ReadonlySet<string> {
    const found = new Set<string>();
    const waiting = [span];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop())
      for (const parent of this.parentsOf(next)) {
        const { spanId } = this.#idsOf(parent);
        if (found.has(spanId)) continue;
        found.add(spanId);
        waiting.push(...this.#byId.get(spanId)!);
      }
    return found;
  }

  /** Roots, and the children of each span, are numbered in the order of {@link inOrder}. */
  numbersOf(span: PlainSpan): TreeNumbers {
    this.#numbers ??= this.#numberAll();
    return this.#numbers.get(span) ?? unnumbered;
  }

  #numberAll(): ReadonlyMap<PlainSpan, TreeNumbers> {
    const numbers = new Map<PlainSpan, TreeNumbers>();
    const seen = new Set<PlainSpan>();
    let next = 1n;
    const visit = (span: PlainSpan, parent: bigint) => {
      if (seen.has(span)) return;
      seen.add(span);
      const left = next++;
      for (const child of this.childrenOf(span).toSorted(inOrder)) visit(child, left);
      numbers.set(span, { left, right: next++, parent });
    };
    const roots = this.trace.spans.filter((span) => this.#idsOf(span).parentSpanId === undefined);
    for (const root of roots.toSorted(inOrder)) visit(root, -1n);
    return numbers;
  }
}

/** Puts each server span with the id of a client span between that span and its children. Has only changed spans. */
function separateServers(spans: readonly PlainSpan[]): ReadonlyMap<PlainSpan, Ids> {
  const idsOfKind = (kind: number) => new Set(spans.filter((span) => span.kind === kind).map(({ spanId }) => spanId));
  const [clients, servers] = [idsOfKind(kindCodes.client), idsOfKind(kindCodes.server)];
  const isShared = (id: string | undefined) => id !== undefined && clients.has(id) && servers.has(id);
  const changed = new Map<PlainSpan, Ids>();
  for (const span of spans) {
    const { spanId, parentSpanId, kind } = span;
    if (kind === kindCodes.server && isShared(spanId))
      changed.set(span, { spanId: `server ${spanId}`, parentSpanId: spanId });
    else if (parentSpanId !== spanId && isShared(parentSpanId))
      changed.set(span, { spanId, parentSpanId: `server ${parentSpanId}` });
  }
  return changed;
}

/** Orders spans by start, then by name, service and id. */
export function inOrder(a: PlainSpan, b: PlainSpan): number {
  if (a.startNs !== b.startNs) return a.startNs < b.startNs ? -1 : 1;
  return (
    compareText(a.name, b.name) ||
    compareText(serviceOf(a) ?? '', serviceOf(b) ?? '') ||
    compareText(a.spanId, b.spanId)
  );
}

/** The name of the span's service. */
export function serviceOf({ resource }: PlainSpan): string | undefined {
  const name = resource['service.name'];
  return typeof name === 'string' ? name : undefined;
}
