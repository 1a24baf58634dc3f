import { type QueryOutcome, queryOutcome } from '@signaldb/protocol';
import { QueryStages } from './query-stages.ts';

/** What a query reports beside its rows: why some may be missing, and what it cost. */
export class Outcome {
  readonly #reasons = new Set<string>();
  readonly #forClients: (text: string) => string;
  #replacement: QueryOutcome | undefined;
  inspectedBytes = 0;
  inspectedFiles = 0;
  inspectedSpans = 0;
  inspectedTraces = 0;
  /** How many traces a search matches, if it counts them. */
  matchedTraces: number | undefined;
  /** For a part of a search. */
  ranks: Readonly<Record<string, string>> | undefined;
  /** Whether rows were left out because they exceed the limit in the ticket. */
  isCut = false;
  /** Whether traces may lack parents that the table has. */
  lacksParents = false;
  /** Set if the result is an estimate. */
  sampled: QueryOutcome['sampled'];
  /** For accounts with selectors. Indexes cover all rows, so what a query reads would reveal what hidden ones contain. */
  hidesCosts = false;
  /** Set for a rule's query, when it has ended. */
  workedMs: number | undefined;
  /** Includes the stages of repeated attempts, since they took time too. */
  readonly stages = new QueryStages();

  /** @param forClients returns a reason without what clients must not see */
  constructor(forClients: (text: string) => string = (text) => text) {
    this.#forClients = forClients;
  }

  /** Reports that rows may be missing. */
  addReason(reason: string): void {
    this.#reasons.add(this.#forClients(reason));
  }

  /** Forgets the results of an attempt before it is repeated. */
  restart(): void {
    this.#reasons.clear();
    this.inspectedBytes = 0;
    this.inspectedFiles = 0;
    this.inspectedSpans = 0;
    this.inspectedTraces = 0;
    this.matchedTraces = undefined;
    this.isCut = false;
    this.lacksParents = false;
    this.sampled = undefined;
  }

  get reasons(): readonly string[] {
    return this.#replacement?.reasons ?? [...this.#reasons];
  }

  /** Counts files that were read. */
  addFiles(files: readonly { readonly bytes: number; readonly rows: number }[]): void {
    this.inspectedFiles += files.length;
    for (const { bytes, rows } of files) {
      this.inspectedBytes += bytes;
      this.inspectedSpans += rows;
    }
  }

  /** Counts row groups that were read. */
  addGroups(groups: readonly { readonly rows: { readonly rows: number }; readonly bytes: number }[]): void {
    this.inspectedFiles += groups.length;
    for (const { rows, bytes } of groups) {
      this.inspectedSpans += rows.rows;
      this.inspectedBytes += bytes;
    }
  }

  /** Takes the outcome of the query's parts, or of a run in another thread. */
  replace(outcome: QueryOutcome): void {
    this.#replacement = { ...outcome, reasons: [...new Set(outcome.reasons.map(this.#forClients))] };
  }

  /** The `app_metadata` of the last message of an answer. */
  toBytes(): Uint8Array {
    return queryOutcome.encode(this.summary);
  }

  get summary(): QueryOutcome {
    const { workedMs } = this;
    const reported = this.#replacement ?? this.#own;
    const whole = workedMs === undefined ? reported : { ...reported, workedMs };
    if (!this.hidesCosts) return whole;
    const metrics = { ...whole.metrics, inspectedBytes: 0, inspectedFiles: 0, inspectedSpans: 0 };
    return { ...whole, metrics, stages: [] };
  }

  get #own(): QueryOutcome {
    const { inspectedBytes, inspectedFiles, inspectedSpans, inspectedTraces, matchedTraces } = this;
    return {
      status: this.#reasons.size === 0 ? 'COMPLETE' : 'PARTIAL',
      reasons: [...this.#reasons],
      ...(this.isCut && { isCut: true }),
      ...(this.lacksParents && { lacksParents: true }),
      ...(this.sampled && { sampled: this.sampled }),
      metrics: { inspectedBytes, inspectedFiles, inspectedSpans, inspectedTraces, matchedTraces },
      ranks: this.ranks,
      stages: [...this.stages.done],
    };
  }
}
