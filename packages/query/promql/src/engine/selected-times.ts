// What a query will read, found from its syntax tree alone.
import type { Expression, TimeShift } from '../parse/ast.ts';
import { infoSelectorOf, operandsOf } from '../parse/walk.ts';
import { lookbackMsDefault, reachOf } from './select.ts';
import type { Selection } from './source.ts';

type Times = Pick<Selection, 'startMs' | 'endMs'>;

/** The selectors of a query that is evaluated at these times, each with a range that includes all samples it reads. */
export function selectorsOf(
  expression: Expression,
  query: Times,
  lookbackMs = lookbackMsDefault,
): (Times & Pick<Selection, 'matchers'>)[] {
  const edges = { start: query.startMs, end: query.endMs };
  const windowOf = (times: Times, { at, offsetMs = 0 }: TimeShift, rangeMs: number): Times => {
    const fixedMs = typeof at === 'string' ? edges[at] : at;
    return { startMs: (fixedMs ?? times.startMs) - offsetMs - rangeMs, endMs: (fixedMs ?? times.endMs) - offsetMs };
  };
  const found: ReturnType<typeof selectorsOf> = [];
  const pending: [Expression, Times][] = [[expression, query]];
  for (const [node, times] of pending) {
    if (node.kind === 'selector' || node.kind === 'range') {
      const { beforeMs, afterMs } = reachOf(node, lookbackMs);
      const { startMs, endMs } = windowOf(times, node, beforeMs);
      found.push({ matchers: node.matchers, startMs, endMs: endMs + afterMs });
    }
    const inner = node.kind === 'subquery' ? windowOf(times, node, node.rangeMs) : times;
    const isInfo = node.kind === 'call' && node.name === 'info';
    for (const operand of isInfo ? [node.args[0]!, infoSelectorOf(node)] : operandsOf(node))
      pending.push([operand, inner]);
  }
  return found;
}
