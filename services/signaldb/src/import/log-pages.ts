// Reads all lines of a time range through Loki's query API, which has a limit for each response but no cursor.
import { dividingFilters } from './dividing-filters.ts';
import { type Server, ServerError } from './server.ts';

type Labels = Readonly<Record<string, string>>;

export interface LogEntry {
  readonly timeNs: bigint;
  readonly line: string;
  readonly labels: Labels;
  readonly metadata: Labels;
}

/** All entries from `startNs` up to but not including `endNs` that match a query. */
export interface LogPage {
  readonly query: string;
  readonly startNs: bigint;
  readonly endNs: bigint;
  readonly entries: readonly LogEntry[];
}

interface StreamsResponse {
  readonly data: {
    readonly result: readonly {
      readonly stream: Labels;
      readonly values: readonly [time: string, line: string, more?: { structuredMetadata?: Labels; parsed?: Labels }][];
    }[];
  };
}

/** The default of Loki's `max_entries_limit_per_query`. */
const defaultLimit = 5000;

/** Pages through the logs of one server. It lowers its page size until the server accepts it. */
export class LogPager {
  readonly #server: Pick<Server, 'json'>;
  readonly #lastPageShare: number;
  #limit = defaultLimit;

  /** @param lastPageShare a response is the last one if it has less than this share of the limit */
  constructor(server: Pick<Server, 'json'>, lastPageShare = 1) {
    this.#server = server;
    this.#lastPageShare = lastPageShare;
  }

  /** Yields pages that have each matching entry once, oldest first. @throws ServerError */
  async *pages(query: string, fromNs: bigint, endNs: bigint): AsyncGenerator<LogPage> {
    for (let startNs = fromNs; startNs < endNs; ) {
      const entries = await this.#oldest(query, startNs, endNs);
      if (entries.length < this.#limit * this.#lastPageShare) {
        if (entries.length > 0) yield { query, startNs, endNs, entries };
        return;
      }
      // The limit may have cut the entries of the last timestamp, so the next page begins with all of them.
      const lastNs = entries.at(-1)!.timeNs;
      const whole = entries.filter(({ timeNs }) => timeNs < lastNs);
      if (whole.length > 0 || entries.length < this.#limit) {
        const page = whole.length > 0 ? { endNs: lastNs, entries: whole } : { endNs: lastNs + 1n, entries };
        yield { query, startNs, ...page };
        startNs = page.endNs;
        continue;
      }
      // One timestamp has more entries than a page. A filter and its negation divide them.
      const filters = dividingFilters(entries);
      if (!filters)
        throw new Error(
          `At least ${entries.length} identical lines have the time ${lastNs}, so they can't be paged. Raise the source's limit of entries for a query.`,
        );
      for (const filter of filters) yield* this.pages(`${query} ${filter}`, lastNs, lastNs + 1n);
      startNs = lastNs + 1n;
    }
  }

  async #oldest(query: string, start: bigint, end: bigint): Promise<LogEntry[]> {
    const headers = { 'x-loki-response-encoding-flags': 'categorize-labels' };
    for (;;) {
      const params = { query, start, end, limit: this.#limit, direction: 'forward' };
      try {
        const { data } = await this.#server.json<StreamsResponse>('/loki/api/v1/query_range', { params, headers });
        const entries = data.result.flatMap(({ stream: labels, values }) =>
          values.map(([time, line, more]) => ({
            timeNs: BigInt(time),
            line,
            labels,
            metadata: { ...more?.structuredMetadata, ...more?.parsed },
          })),
        );
        return entries.sort((a, b) => Number(a.timeNs - b.timeNs));
      } catch (error) {
        if (!(error instanceof ServerError && error.isTooLarge) || this.#limit <= 2) throw error;
        const stated = Number(/max_entries_limit\w* \(\d+ > (\d+)\)/.exec(error.reason)?.[1]);
        this.#limit = stated >= 2 && stated < this.#limit ? stated : Math.ceil(this.#limit / 2);
      }
    }
  }
}
