// Imports from Loki.
import { type LogEntry, type LogPage, LogPager } from './log-pages.ts';
import { type Server, ServerError } from './server.ts';
import { type Missing, requestBytes, runsOf, type Source, toNs, type Window } from './source.ts';

/** Loki adds these labels when it shards a stream. A sender that writes to both systems doesn't have them. */
const shardLabels = ['__stream_shard__', '__time_shard__'];

export function lokiSource(source: Server, target: Server, match?: string): Source {
  if (match !== undefined && !/^\s*\{.*\}\s*$/s.test(match))
    throw new Error('--match is not a stream selector such as {app="shop"}.');
  // Loki's responses can be shorter than the limit although more lines follow.
  const [theirs, ours] = [new LogPager(source, 0.1), new LogPager(target)];

  /** No selector matches all streams. So each of these takes the streams that have one label and none of those before. */
  async function selectorsOf({ startMs, endMs }: Window): Promise<string[]> {
    if (match !== undefined) return [match];
    const params = { start: toNs(startMs), end: toNs(endMs) };
    const { data } = await source.json<{ data?: string[] | null }>('/loki/api/v1/labels', { params });
    const others = (data ?? []).filter((name) => !name.startsWith('__') && name !== 'service_name').sort();
    const names = data?.includes('service_name') ? ['service_name', ...others] : others;
    return names.map((name, i) => `{${[`${name}!=""`, ...names.slice(0, i).map((before) => `${before}=""`)]}}`);
  }

  /** How many lines the source counts in a window. 0 if it rejects the query. */
  async function countOf(selector: string, { startMs, endMs }: Window): Promise<number> {
    type Vector = { data: { result: { value: [number, string] }[] } };
    // The range of a metric query includes its end, but not its start.
    const params = { query: `sum(count_over_time(${selector} [${endMs - startMs}ms]))`, time: toNs(endMs) - 1n };
    try {
      return Number((await source.json<Vector>('/loki/api/v1/query', { params })).data.result[0]?.value[1] ?? 0);
    } catch (error) {
      if (error instanceof ServerError && error.status === 400) return 0;
      throw error;
    }
  }

  async function findMissing({ query, startNs, endNs, entries }: LogPage): Promise<Missing> {
    const missing = Map.groupBy(entries, (entry) => keyOf(entry));
    // SignalDB gives each stream a `service_name`, as Loki does since version 3.
    for await (const page of ours.pages(query.replace(',service_name=""', ''), startNs, endNs))
      for (const stored of page.entries) {
        const same = [keyOf(stored), keyOf(stored, 'service_name')]
          .map((key) => missing.get(key))
          .find((found) => found?.length);
        // Entries that differ only in their metadata have one key.
        same?.splice(
          Math.max(
            0,
            same.findIndex(({ metadata }) => isSubset(metadata, stored.metadata)),
          ),
          1,
        );
      }
    const lacking = [...missing.values()].flat();
    const runs = [
      ...runsOf(lacking, ({ line, metadata }) => line.length + JSON.stringify(metadata).length + 100, requestBytes),
    ];
    return { rows: lacking.length, requests: runs.map(pushRequest) };
  }

  return {
    noun: 'lines',
    tables: ['logs'],
    timeColumn: 'time',
    write: { path: '/loki/api/v1/push', contentType: 'application/json' },
    async *read(window) {
      const [startNs, endNs] = [toNs(window.startMs), toNs(window.endMs)];
      for (const [i, selector] of (await selectorsOf(window)).entries()) {
        // Loki's pages are known to have gaps at times, which only its own count reveals. Counting first lets lines arrive meanwhile.
        const counted = await countOf(selector, window);
        let read = 0;
        for await (const page of theirs.pages(selector, startNs, endNs)) {
          read += page.entries.length;
          // The first selector usually has all streams.
          const progress = i > 0 ? 1 : Number(page.endNs - startNs) / Number(endNs - startNs);
          yield { rows: page.entries.length, progress, findMissing: () => findMissing(page) };
        }
        if (read < counted)
          yield {
            problem: `the source counts ${counted} lines of ${selector}, but returned ${read}. Import this hour in shorter ranges, or with --match for fewer streams`,
          };
      }
    },
  };
}

const streamOf = ({ labels }: LogEntry, without?: string) =>
  Object.entries(labels)
    .filter(([name, value]) => value !== '' && name !== without && !shardLabels.includes(name))
    .sort(([a], [b]) => (a < b ? -1 : 1));

const keyOf = (entry: LogEntry, without?: string): string =>
  `${entry.timeNs}${JSON.stringify(streamOf(entry, without))}${entry.line}`;

const isSubset = (some: LogEntry['metadata'], all: LogEntry['metadata']): boolean =>
  Object.entries(some).every(([name, value]) => all[name] === value);

function pushRequest(entries: readonly LogEntry[]): Uint8Array {
  const streams = [...Map.groupBy(entries, ({ labels }) => labels).values()].map((same) => ({
    stream: Object.fromEntries(streamOf(same[0]!)),
    values: same.map(({ timeNs, line, metadata }) => [String(timeNs), line, metadata]),
  }));
  return Buffer.from(JSON.stringify({ streams }));
}
