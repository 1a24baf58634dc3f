/** The limits of a query in TraceQL, LogQL and PromQL. They bound the time for parsing and the depth of the tree. */
export const parserLimits = {
  /** In UTF-16 code units. */
  lengthMax: 1 << 20,
  tokensMax: 100_000,
  /** Levels of parentheses, arguments and signs. */
  depthMax: 250,
  /** Labels, matchers or arguments with commas between them. Each is applied to every series or line. */
  listItemsMax: 1000,
  /** The selectors of one request for a list. Each scans the series. */
  selectorsMax: 100,
  /** Binary operators. A long list of alternatives, such as `a or b or …`, counts for only a few. */
  operatorsMax: 1000,
  /** TraceQL evaluates all its operators, and the items of a list, for a whole row group without a pause. */
  traceqlOperatorsMax: 100,
} as const;
