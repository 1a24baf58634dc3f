// Decides which rules of an evaluation may read the data of the same moment, and so share a read barrier.
import { randomUUID } from 'node:crypto';
import type { ActiveRule } from './active-rule.ts';

/** The data of one evaluation. `awaited`: more is on its way. `incomplete`: no more will come, but some may be lost. */
export type DataState = 'complete' | 'awaited' | 'incomplete';

/** The completeness of this many rules is checked when a view begins. */
const rulesPerViewMax = 64;

/** The views of one evaluation. */
export class Views {
  readonly #rules: readonly ActiveRule[];
  readonly #dataOf: (active: ActiveRule) => DataState;
  #id = '';
  /** The rules that may use the view, and the state of their data when it began. */
  #members = new Map<ActiveRule, DataState>();
  /** The metrics whose newest samples the view may lack. */
  #unseen = new Set<string>();

  constructor(rules: readonly ActiveRule[], dataOf: (active: ActiveRule) => DataState) {
    this.#rules = rules;
    this.#dataOf = dataOf;
  }

  /**
   * The view for a rule's query. It is a new one if the rule reads results that the present one may lack, or if another
   * group has filled a gap in the rule's data since the present one began.
   * @param unwritten the metrics whose results aren't written yet
   */
  viewOf(active: ActiveRule, unwritten: readonly string[]): string {
    const isUsable = this.#members.get(active) === this.#dataOf(active) && !active.evaluator.readsAnyOf(this.#unseen);
    if (isUsable) return this.#id;
    const first = this.#rules.indexOf(active);
    const next = this.#rules.slice(first, first + rulesPerViewMax);
    this.#members = new Map(next.map((rule) => [rule, this.#dataOf(rule)]));
    this.#unseen = new Set(unwritten);
    this.#id = randomUUID();
    return this.#id;
  }

  /** Notes that a rule writes samples or stale markers. */
  noteResults({ evaluator }: ActiveRule): void {
    for (const metric of evaluator.outputs) this.#unseen.add(metric);
  }
}
