// Replays the responses of Prometheus 3.16 in recorded/. The series arrive by remote write, and are read from their tables.
// tests/interop/prometheus/record.ts records the responses again, for example after queries were added.
import { readdirSync, readFileSync } from 'node:fs';
import { beforeAll, expect, it } from '@jest/globals';
import { rowGroupOfBatch } from '@signaldb/columns';
import { createSignalAppender, remoteWritePayload } from '@signaldb/otlp-rows';
import { remoteWriteProtobuf } from '@signaldb/otlp-rows/testing/remote-write';
import { dependsOnRange, parseQuery } from '@signaldb/promql';
import {
  parseRecording,
  type RecordedQuery,
  type Response,
  showResponse,
  withRecordedRounding,
} from '@signaldb/promql/testing/recording';
import { runScript } from '@signaldb/promql/testing/script';
import { evaluateOver, type LoadedSeries, memoryTarget } from '@signaldb/promql/testing/script-target';
import { QueryError } from '@signaldb/query-kit/errors';
import { type PointGroup, pointGroupOf } from './select/point-groups.ts';
import { seriesSourceOf } from './series-source.ts';
import { TestHead } from './testing/test-head.ts';
import { storeOf } from './testing/test-store.ts';

const directory = new URL('recorded/', import.meta.url);
const read = (name: string) => readFileSync(new URL(name, directory), 'utf8');
const groups: PointGroup[] = [];
const head = new TestHead();

async function load(series: readonly LoadedSeries[]): Promise<void> {
  const appender = createSignalAppender({ signal: 'metrics' });
  appender.append(
    remoteWritePayload(remoteWriteProtobuf(series, 1), { arrivalMs: 3_600_000, isSnappy: false }),
    'remote-write-1',
  );
  appender.commit(1);
  for (const { table, batch } of appender.seal()) {
    groups.push(pointGroupOf(table, rowGroupOfBatch(batch)));
    await head.add(table, [batch], groups.length % 2 === 0);
  }
}

const respond = (query: string, when: RecordedQuery['when'], store = storeOf(groups)): Promise<Response> =>
  evaluateOver(seriesSourceOf(store), query, when).catch((error) => {
    if (error instanceof QueryError) return error.code === 'BAD_QUERY' ? 'bad_data' : 'execution';
    throw error;
  });

/** Evaluates two halves of a range apart, as two queriers may, and joins the samples. */
async function respondInParts({ query, when }: RecordedQuery, whole: Response): Promise<Response> {
  if (
    typeof when === 'number' ||
    typeof whole === 'string' ||
    dependsOnRange(parseQuery(query, { ...when, rangeMs: when.endMs - when.startMs }))
  )
    return whole;
  const borderMs = when.startMs + when.stepMs * Math.floor((when.endMs - when.startMs) / when.stepMs / 2);
  const parts = [
    await respond(query, { ...when, endMs: borderMs }),
    await respond(query, { ...when, startMs: borderMs + when.stepMs }),
  ];
  const found = parts.flatMap((part) => (typeof part === 'string' ? [] : part.series));
  const series = [...Map.groupBy(found, ({ labels }) => labels.join('\0'))].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    ...whole,
    series: series.map(([, all]) => ({ ...all[0]!, samples: all.flatMap(({ samples }) => samples) })),
  };
}

beforeAll(() => runScript(read('series.promql'), () => ({ ...memoryTarget(), load })));

it.each(readdirSync(directory).filter((name) => name.endsWith('.txt')))('gives the responses of %s', async (name) => {
  const entries = parseRecording(read(name));
  const differences: object[] = [];
  for (const entry of entries) {
    const whole = await respond(entry.query, entry.when);
    const ofHead = await respond(entry.query, entry.when, storeOf([], { head: head.ask }));
    const inPlace = await respond(entry.query, entry.when, storeOf([], { head: head.askInPlace }));
    for (const response of new Set([whole, ofHead, inPlace, await respondInParts(entry, whole)])) {
      const lines = withRecordedRounding(showResponse(entry, response), entry.response);
      if (lines.join('\n') !== entry.response.join('\n'))
        differences.push({
          ...entry,
          lines,
          isOfHead: response === ofHead,
          isInPlace: response === inPlace,
          isWhole: response === whole,
        });
    }
  }
  expect(entries.length).toBeGreaterThan(50);
  expect(differences).toEqual([]);
});
