import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../../bench/shop/random.ts';
import type { CheckedTable, Database } from './database.ts';
import type { Language } from './languages.ts';
import type { Ledger } from './ledger.ts';
import type { Repeats } from './repeats.ts';
import { clock, describe, type Violation } from './violations.ts';

/** A table and the data that was sent to it. */
export interface CheckedLedger {
  readonly table: CheckedTable;
  readonly ledger: Ledger;
  /** The language that shows the rows too. It shows each once, even if a retry was stored twice. */
  readonly language?: Language;
}

export interface LiveChecks {
  readonly violations: readonly Violation[];
  /** The number of queries that were answered, and of those that the database couldn't answer at that time. */
  readonly answered: number;
  readonly refused: number;
  /** The reasons, and how often each occurred. */
  readonly reasons: ReadonlyMap<string, number>;
  stop(): Promise<void>;
}

export interface LiveChecksOptions {
  readonly spans: CheckedLedger;
  readonly rows: CheckedLedger;
  readonly pushed: readonly Required<CheckedLedger>[];
  readonly repeats: Repeats;
  readonly random: Random;
}

/**
 * Queries the database while faults happen. It may refuse to answer, but an answer has to be correct: it contains
 * everything that was acknowledged before the query, nothing twice, and everything that an earlier answer contained.
 */
export function startLiveChecks(database: Database, options: LiveChecksOptions): LiveChecks {
  const { spans, rows, pushed, repeats, random } = options;
  const violations: Violation[] = [];
  const reasons = new Map<string, number>();
  let [answered, refused, isStopped] = [0, 0, false];

  const checkCount = ({ table, ledger }: CheckedLedger) => {
    let [most, doubled] = [0, 0];
    return async () => {
      const [acknowledged, seen, asked] = [ledger.acknowledged, most, clock()];
      const { rows, distinct } = await database.countDistinct(table);
      most = Math.max(most, distinct);
      const what = `${table.name}, asked at ${asked}, answered at ${clock()}`;
      // Duplicate rows stay duplicate, so they are reported once.
      const excused = ledger.requests.filter(repeats.mayBeStoredTwice).reduce((sum, { ids }) => sum + ids.length, 0);
      if (rows - distinct > doubled + excused)
        violations.push(`${rows} rows have only ${distinct} different ids: ${what}`);
      doubled = Math.max(doubled, rows - distinct - excused);
      if (rows < acknowledged)
        violations.push(`${rows} rows are counted, but ${acknowledged} were acknowledged before: ${what}`);
      if (distinct < seen) violations.push(`${distinct} rows are counted, but an earlier answer had ${seen}: ${what}`);
      if (distinct > ledger.sent)
        violations.push(`${distinct} rows are counted, but only ${ledger.sent} were sent: ${what}`);
    };
  };

  const checkLanguage = ({ table, ledger, language }: Required<CheckedLedger>) => {
    let most = 0;
    return async () => {
      const leastExpected = Math.max(ledger.acknowledged, most);
      const asked = clock();
      const count = await language.count();
      most = Math.max(most, count);
      const what = `${language.name} counts ${count} rows of ${table.name}, asked at ${asked}, answered at ${clock()}`;
      if (count < leastExpected) violations.push(`${what}, but ${leastExpected} were acknowledged or counted before`);
      if (count > ledger.sent) violations.push(`${what}, but only ${ledger.sent} were sent`);
    };
  };

  /** Usually one of the newest, which is in the writers' memory or in hot files. */
  const acknowledgedRequest = () => {
    const { requests } = spans.ledger;
    const oldest = random.chance(0.7) ? Math.max(0, requests.length - 50) : 0;
    const request = requests[random.between(oldest, requests.length - 1)];
    return request?.state === 'acknowledged' ? request : undefined;
  };

  const checkTrace = async () => {
    const request = acknowledgedRequest();
    if (!request?.traces) return;
    const [traceId, wanted] = random.pick([...request.traces]);
    const asked = clock();
    const found = await database.trace(traceId);
    const different = new Set(found).size;
    const what = `trace ${traceId} of ${describe(request)}; asked at ${asked}`;
    if (different < found.length && !repeats.mayBeStoredTwice(request))
      violations.push(`${found.length - different} spans come twice: ${what}`);
    if (different < wanted.spans) violations.push(`${different} of ${wanted.spans} spans come: ${what}`);
  };

  const checkSearch = async () => {
    const request = acknowledgedRequest();
    if (!request?.traces) return;
    const start = Math.floor(Math.min(...[...request.traces.values()].map(({ startMs }) => startMs)) / 1000);
    const end = start + 2;
    const wanted = tracesBetween(spans.ledger, request.number, start * 1000, end * 1000);
    const asked = clock();
    const found = await database.search(start, end);
    const missing = wanted.filter((id) => !found.has(id));
    if (missing.length > 0)
      violations.push(
        `a search misses ${missing.length} of ${wanted.length} acknowledged traces, such as ${missing[0]}, from ${start} to ${end}; asked at ${asked}`,
      );
  };

  const repeat = async (check: () => Promise<void>, pauseMs: number) => {
    while (!isStopped) {
      await sleep(pauseMs);
      if (spans.ledger.requests.length === 0) continue;
      try {
        await check();
        answered++;
      } catch (error) {
        refused++;
        const reason = reasonOf(error as Error);
        reasons.set(reason, (reasons.get(reason) ?? 0) + 1);
      }
    }
  };
  const done = Promise.all([
    repeat(checkCount(spans), 1_500),
    repeat(checkCount(rows), 1_500),
    ...pushed.map((checked) => repeat(checkCount(checked), 4_000)),
    ...pushed.map((checked) => repeat(checkLanguage(checked), 1_000)),
    repeat(checkTrace, 250),
    repeat(checkSearch, 1_000),
  ]);
  return {
    violations,
    reasons,
    get answered() {
      return answered;
    },
    get refused() {
      return refused;
    },
    async stop() {
      isStopped = true;
      await done;
    },
  };
}

/** The number of neighbouring requests that can have spans of the same seconds. */
const neighbours = 400;

/**
 * Acknowledged traces with a span that begins in this time. Only neighbours of one request are examined, because times
 * rise with the numbers.
 */
function tracesBetween(ledger: Ledger, around: number, fromMs: number, toMs: number): string[] {
  const near = ledger.requests.slice(Math.max(0, around - neighbours), around + neighbours);
  return near
    .filter(({ state }) => state === 'acknowledged')
    .flatMap(({ traces }) => [...(traces ?? [])])
    .filter(([, { startMs }]) => startMs >= fromMs && startMs < toMs)
    .map(([id]) => id);
}

/** A text that is the same for the same cause, without ports, ids and times. */
function reasonOf(error: Error): string {
  return error.message
    .replace(/[0-9a-f]{8,}(-[0-9a-f]+)*/g, '…')
    .replace(/\d+/g, 'N')
    .slice(0, 160);
}
