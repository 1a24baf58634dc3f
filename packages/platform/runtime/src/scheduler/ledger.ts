/** One step of a flow's path, such as a tenant within a class. */
interface Entry {
  readonly weight: number;
  /** Its use falls to 1/e within this time. */
  readonly decayMs: number;
  readonly children: Map<string, Entry>;
  /** The logarithm of its use, plus the time in units of `decayMs`. So entries can be compared without a clock. */
  level: number;
}

/** A flow of fair queueing, to which work is charged: a class, and within it ever smaller sources. */
export type Flow = readonly Entry[];

/** A class soon gets its share back. A source is remembered for longer than it pauses before a retry. */
const [classDecayMs, sourceDecayMs] = [300, 5000];
const forgottenBelowMs = 0.01;

const useOf = ({ level, decayMs }: Entry, nowMs: number): number => Math.exp(level - nowMs / decayMs);

/** Negative if `a` has used less than `b` where their paths part, and so goes first. */
export function compareFlows(a: Flow, b: Flow): number {
  for (let i = 0; i < a.length && i < b.length; i++) if (a[i] !== b[i]) return a[i]!.level - b[i]!.level || 0;
  return 0;
}

/** How much time each class and source has used recently. It forgets sources that have gone quiet. */
export class Ledger {
  readonly #classes = new Map<string, Entry>();
  #sweptMs = 0;

  /** @param weight that of the class, which is the path's first name. Sources have equal weights */
  flow(path: readonly string[], weight = 1): Flow {
    let entries = this.#classes;
    return path.map((name, depth) => {
      let entry = entries.get(name);
      if (!entry) {
        const decayMs = depth === 0 ? classDecayMs : sourceDecayMs;
        entry = { weight: depth === 0 ? weight : 1, decayMs, children: new Map(), level: -Infinity };
        entries.set(name, entry);
      }
      entries = entry.children;
      return entry;
    });
  }

  /** The time that a flow has used in the last few seconds. */
  recentMs(flow: Flow, nowMs: number): number {
    return useOf(flow.at(-1)!, nowMs);
  }

  charge(flow: Flow, ms: number, nowMs: number): void {
    for (const entry of flow) entry.level = Math.log(useOf(entry, nowMs) + ms / entry.weight) + nowMs / entry.decayMs;
    if (nowMs - this.#sweptMs < 10 * sourceDecayMs) return;
    this.#sweptMs = nowMs;
    for (const entry of this.#classes.values()) sweep(entry, nowMs);
  }
}

function sweep({ children }: Entry, nowMs: number): void {
  for (const [name, child] of children)
    if (useOf(child, nowMs) < forgottenBelowMs) children.delete(name);
    else sweep(child, nowMs);
}
