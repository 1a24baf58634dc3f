// Lists all traces of a time range by bisection. A search returns any of the matching traces up to a limit, and Tempo
// before 2.4 lowers that limit without an error. So a result counts as complete only if it is smaller than one whose
// halves had nothing more.
import { type Server, ServerError } from './server.ts';
import { timeText } from './source.ts';

/** Traces of a part of the range. Other parts may have the same ones. */
export interface FoundTraces {
  readonly ids: readonly string[];
  /** The part's end, as Unix time in seconds. */
  readonly end: number;
  /** Present if the part may have further traces. */
  readonly problem?: string;
}

interface SearchResponse {
  readonly traces?: readonly { readonly traceID: string }[];
  readonly metrics?: { readonly totalJobs?: number; readonly completedJobs?: number };
}

const defaultLimit = 1000;

export class TraceSearch {
  readonly #source: Pick<Server, 'json'>;
  readonly #query: string;
  #limit = defaultLimit;
  /** The source's own limit, once it is known. */
  #cap = Number.POSITIVE_INFINITY;
  /** Smaller results are complete. */
  #provenSize = 2;

  constructor(source: Pick<Server, 'json'>, query: string) {
    this.#source = source;
    this.#query = query;
  }

  /** Takes note of the source's `max_result_limit`. Zero and NaN mean none. */
  lowerLimit(cap: number): void {
    if (!(cap > 0)) return;
    this.#cap = this.#provenSize = cap;
    this.#limit = Math.min(this.#limit, cap);
  }

  /** Yields the traces that overlap a range of Unix times in seconds, oldest part first. @throws ServerError */
  async *traces(start: number, end: number, limit = this.#limit): AsyncGenerator<FoundTraces> {
    let response: SearchResponse;
    try {
      response = await this.#source.json('/api/search', { params: { q: this.#query, start, end, limit, spss: 1 } });
    } catch (error) {
      if (!(error instanceof ServerError)) throw error;
      if (error.isTooLarge && !/limit/.test(error.reason) && end - start > 1) return yield* this.#halves(start, end);
      if (error.status !== 400 || !/limit/.test(error.reason) || limit < 2) throw error;
      if (limit > this.#limit) return yield { ids: [], end, problem: tooMany(limit / 2, start) };
      this.#limit = Math.floor(limit / 2);
      return yield* this.traces(start, end);
    }
    const ids = (response.traces ?? []).map(({ traceID }) => traceID.padStart(32, '0')).sort();
    const { totalJobs = 0, completedJobs = 0 } = response.metrics ?? {};
    const isUnfinished = completedJobs < totalJobs;
    const isFull = ids.length >= Math.min(limit, this.#cap);
    if (isUnfinished && ids.length === 0) {
      const problem = `the source has finished only ${completedJobs} of the ${totalJobs} jobs of a search`;
      yield { ids, end, problem };
    } else if (!isUnfinished && !isFull && ids.length < this.#provenSize) yield { ids, end };
    else if (end - start > 1) yield* this.#verify(ids, start, end, isUnfinished || isFull);
    else if (ids.length >= limit && limit < this.#cap) {
      yield { ids, end };
      yield* this.traces(start, end, Math.min(2 * limit, this.#cap));
    } else yield { ids, end, ...((isUnfinished || isFull) && { problem: tooMany(ids.length, start) }) };
  }

  async *#halves(start: number, end: number): AsyncGenerator<FoundTraces> {
    const middle = Math.floor((start + end) / 2);
    yield* this.traces(start, middle);
    yield* this.traces(middle, end);
  }

  /** Searches the halves of a range, and learns from them whether a result of this size is complete. */
  async *#verify(ids: readonly string[], start: number, end: number, isCut: boolean): AsyncGenerator<FoundTraces> {
    const known = new Set(ids);
    let hasMore = false;
    for await (const found of this.#halves(start, end)) {
      hasMore ||= found.problem !== undefined || found.ids.some((id) => !known.has(id));
      yield found;
    }
    yield { ids, end };
    if (!isCut && !hasMore) this.#provenSize = Math.max(this.#provenSize, ids.length);
  }
}

const tooMany = (count: number, second: number): string =>
  `at least ${count} traces overlap ${timeText(1000 * second)}, and the source returns no more. Raise its max_result_limit, or import in parts with --match`;
