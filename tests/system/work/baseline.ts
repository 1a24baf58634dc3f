/** What a step has cost. */
export interface Work {
  readonly calls: number;
  /** Allocated in V8's heap. */
  readonly bytes: number;
  /** The calls of each function. A baseline has only the most frequent ones. */
  readonly functions: Readonly<Record<string, number>>;
}

/** The work of each step. */
export type Counts = Readonly<Record<string, Work>>;

/** The limits of a step. Allocated bytes vary by up to 160 kB between runs, so small steps get extra room. */
const limitsOf = ({ calls, bytes }: Work) => ({ calls: 1.02 * calls, bytes: Math.max(1.05 * bytes, bytes + 1e6) });
/** A count below this share of its baseline guards nothing any more, or its step has stopped working. */
const shareMin = 0.5;
const keptFunctionsMax = 40;
const shownFunctionsMax = 10;

const largest = (calls: [string, number][], count: number) =>
  calls.sort(([a, x], [b, y]) => y - x || (a < b ? -1 : 1)).slice(0, count);

/** Leaves out the rarely called functions. */
export function baselineOf(counts: Counts): Counts {
  const frequent = ({ functions }: Work) => Object.fromEntries(largest(Object.entries(functions), keptFunctionsMax));
  return Object.fromEntries(
    Object.entries(counts).map(([step, work]) => [step, { ...work, functions: frequent(work) }]),
  );
}

/** A count with its change, such as "1,030 (+3.00 %)". */
export function describeCount(count: number, before = count): string {
  return `${count.toLocaleString('en-US')} (${count < before ? '' : '+'}${(100 * (count / before - 1)).toFixed(2)} %)`;
}

function grownFunctions(work: Work, before: Work): string[] {
  // A function that the baseline lacks had at most as many calls as its last one.
  const unlistedMax = Math.min(...Object.values(before.functions));
  const growth = Object.entries(work.functions).map(([name, calls]): [string, number] => [
    name,
    calls - (before.functions[name] ?? unlistedMax),
  ]);
  return largest(growth, shownFunctionsMax)
    .filter(([, calls]) => calls > 0)
    .map(([name, calls]) => `  ${name in before.functions ? '' : 'at least '}+${calls} calls: ${name}`);
}

/** Returns lines that describe each step that is out of its bounds, with the functions whose calls grew most. */
export function compareWork(counts: Counts, baseline: Counts): string[] {
  return Object.keys({ ...baseline, ...counts }).flatMap((step) => {
    const [work, before] = [counts[step], baseline[step]];
    if (!work || !before) return `${step}: ${work ? 'has no baseline' : 'was not counted'}`;
    const changes = (['calls', 'bytes'] as const)
      .filter((unit) => work[unit] > limitsOf(before)[unit] || work[unit] < before[unit] * shareMin)
      .map((unit) => `${step}: ${describeCount(work[unit], before[unit])} ${unit}`);
    return changes.length > 0 ? [...changes, ...grownFunctions(work, before)] : [];
  });
}
