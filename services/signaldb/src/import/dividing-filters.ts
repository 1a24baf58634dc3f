// Finds two filters of LogQL that divide log entries into halves. Every possible entry matches exactly one of them.

interface Entry {
  readonly line: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly metadata: Readonly<Record<string, string>>;
}

/** How many pairs of entries suggest filters. */
const pairsMax = 24;
const substringLengths = [1, 2, 4, 12, 64];
/** Loki adds labels that begin with `__` to streams, and may hide them from filters. */
const filterableLabel = /^(?!__)[a-zA-Z_]\w*$/;

/** The line, or the value of a label or of structured metadata. */
const fieldOf = ({ line, labels, metadata }: Entry, label: string | undefined): string =>
  label === undefined ? line : ([labels, metadata].find((own) => Object.hasOwn(own, label))?.[label] ?? '');

/** A filter that matches some of the entries but not all, and its negation. Undefined if all entries are the same. */
export function dividingFilters(entries: readonly Entry[]): readonly [string, string] | undefined {
  const labels = new Set(entries.flatMap((entry) => [...Object.keys(entry.labels), ...Object.keys(entry.metadata)]));
  let best: { label: string | undefined; text: string; smaller: number } | undefined;
  for (const label of [undefined, ...[...labels].filter((name) => filterableLabel.test(name)).sort()]) {
    const values = entries.map((entry) => fieldOf(entry, label));
    for (const text of candidatesOf([...new Set(values)].sort())) {
      const matching = values.filter((value) => value.includes(text)).length;
      const smaller = Math.min(matching, values.length - matching);
      if (smaller > (best?.smaller ?? 0)) best = { label, text, smaller };
    }
    if (best && best.smaller > entries.length / 4) break;
  }
  if (!best) return undefined;
  const { label, text } = best;
  if (label === undefined) return [`|= ${JSON.stringify(text)}`, `!= ${JSON.stringify(text)}`];
  const pattern = JSON.stringify(`(?s).*${text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}.*`);
  return [`| ${label}=~${pattern}`, `| ${label}!~${pattern}`];
}

/** Substrings that end where two different values first differ, and the whole values if they are short. */
function candidatesOf(distinct: readonly string[]): Set<string> {
  const candidates = new Set<string>();
  const half = Math.floor(distinct.length / 2);
  for (let i = 0; i < half; i += Math.ceil(half / pairsMax)) {
    const pair = [distinct[i]!, distinct[i + half]!] as const;
    let differsAt = 0;
    while (pair[0][differsAt] === pair[1][differsAt]) differsAt++;
    for (const value of pair) {
      const end = differsAt + ((value.codePointAt(differsAt) ?? 0) > 0xffff ? 2 : 1);
      for (const length of substringLengths) candidates.add(value.slice(Math.max(0, end - length), end));
      if (value.length <= 1000) candidates.add(value);
    }
  }
  // Half of a surrogate pair can't be sent, and U+FFFD stands for bytes that weren't valid UTF-8.
  return new Set([...candidates].filter((text) => text !== '' && !/[\p{Cs}\ufffd]/u.test(text)));
}
