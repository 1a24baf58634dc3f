// Imports from Loki.

import { runsOf } from '@signaldb/runtime';
import { type LogEntry, type LogPage, LogPager } from './log-pages.ts';
import { type Server, ServerError } from './server.ts';
import {
  type BlindSpots,
  inHalves,
  labelsText,
  type Missing,
  requestBytes,
  type Source,
  toNs,
  type Window,
} from './source.ts';
import { durationMsOf, settingIn } from './source-settings.ts';

/** Loki adds these labels when it shards a stream. A sender that writes to both systems doesn't have them. */
const shardLabels = ['__stream_shard__', '__time_shard__'];

export function lokiSource(source: Server, target: Server, match?: string): Source {
  if (match !== undefined && !/^\s*\{.*\}\s*$/s.test(match))
    throw new Error('--match is not a stream selector such as {app="shop"}.');
  // Loki's responses can be shorter than the limit although more lines follow.
  const [theirs, ours] = [new LogPager(source, 0.1), new LogPager(target)];

  /** No selector matches all streams. So each of these takes the streams that have one label and none of those before. */
  async function selectorsOf(window: Window): Promise<string[]> {
    if (match !== undefined) return [match];
    const labels = new Set<string>();
    const ask = ({ startMs, endMs }: Window) =>
      source.json<{ data?: string[] | null }>('/loki/api/v1/labels', {
        params: { start: toNs(startMs), end: toNs(endMs) },
      });
    for await (const { data } of inHalves(window, ask)) for (const name of data ?? []) labels.add(name);
    const others = [...labels].filter((name) => !name.startsWith('__') && name !== 'service_name').sort();
    const names = labels.has('service_name') ? ['service_name', ...others] : others;
    return names.map((name, i) => `{${[`${name}!=""`, ...names.slice(0, i).map((before) => `${before}=""`)]}}`);
  }

  /** How many lines the source counts in a window. If it rejects a query, the number is too low. */
  async function countOf(selector: string, window: Window): Promise<number> {
    type Vector = { data: { result: { value: [number, string] }[] } };
    const ask = ({ startMs, endMs }: Window) => {
      // The range of a metric query includes its end, but not its start.
      const params = { query: `sum(count_over_time(${selector} [${endMs - startMs}ms]))`, time: toNs(endMs) - 1n };
      return source.json<Vector>('/loki/api/v1/query', { params });
    };
    let count = 0;
    try {
      for await (const { data } of inHalves(window, ask)) count += Number(data.result[0]?.value[1] ?? 0);
    } catch (error) {
      if (!(error instanceof ServerError && error.status === 400)) throw error;
    }
    return count;
  }

  /** Newer versions of Loki tell a tenant's own limits. The configuration has only the defaults. */
  async function blindSpots(): Promise<BlindSpots> {
    const setting = 'max_query_lookback';
    const value =
      settingIn(await source.optional('/loki/api/v1/drilldown-limits'), setting) ??
      settingIn(await source.optional('/config'), setting);
    const ms = durationMsOf(value);
    return ms ? { lookback: { ms, setting } } : {};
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
    const origins = [...Map.groupBy(lacking, ({ labels }) => labels).values()].map(
      (same) => [labelsText(streamOf(same[0]!)), same.length] as const,
    );
    return { rows: lacking.length, origins, requests: runs.map(pushRequest) };
  }

  return {
    noun: 'lines',
    tables: ['logs'],
    timeColumn: 'time',
    write: { path: '/loki/api/v1/push', contentType: 'application/json' },
    blindSpots,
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
        for (const warning of theirs.takeWarnings())
          yield { problem: `the source warns about ${selector}: ${warning}` };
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
