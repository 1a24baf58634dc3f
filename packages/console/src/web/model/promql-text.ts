const countingCalls = /^(i?rate|increase|count(_values|_over_time)?)$/;

/**
 * Whether a query's values are rates or counts, and not in the unit of its metric. The outermost call that changes the
 * unit decides: `histogram_quantile` of a rate is a duration again.
 */
export async function showsCounts(query: string): Promise<boolean> {
  const { parser } = await import('@prometheus-io/lezer-promql');
  for (const node = parser.parse(query).cursor(); node.next(); ) {
    if (node.name !== 'FunctionIdentifier' && node.name !== 'AggregateOp') continue;
    const name = query.slice(node.from, node.to).toLowerCase();
    if (name === 'histogram_quantile') return false;
    if (countingCalls.test(name)) return true;
  }
  return false;
}
