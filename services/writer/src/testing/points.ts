// Metrics as an acceptor sends them and as a querier reads them, for tests.
import type { FlightClient } from '@signaldb/flight';
import { sourceOfTenants } from '@signaldb/metric-engine';
import { decodeHeadParts } from '@signaldb/metric-engine/head';
import { storeOf } from '@signaldb/metric-engine/testing/test-store';
import { createSignalAppender, remoteWritePayload, SeriesRegistry } from '@signaldb/otlp-rows';
import { remoteWriteProtobuf, type SentSeries } from '@signaldb/otlp-rows/testing/remote-write';
import { callAction, headAction } from '@signaldb/protocol';
import { createMatcher } from '@signaldb/query-kit/patterns';
import type { LogRows, ScriptedStream } from './acceptor.ts';

/** Returns a function that sends a request of remote write on a stream, with the next LSN, which it returns. */
export function pointSender(
  stream: ScriptedStream,
  firstLsn = 1,
): (series: SentSeries[], repeatKey?: string) => number {
  const source = { session: new SeriesRegistry().openSession('replay'), tenant: 'default' };
  const appender = createSignalAppender({ signal: 'metrics', isNumbered: true });
  let lsn = firstLsn - 1;
  return (series, repeatKey) => {
    const payload = remoteWritePayload(remoteWriteProtobuf(series, 1), { arrivalMs: Date.now(), isSnappy: false });
    appender.append(payload, 'remote-write-1', source);
    appender.commit(++lsn);
    for (const rows of appender.seal()) {
      const repeatKeys: LogRows['repeatKeys'] = repeatKey === undefined ? [] : [[lsn, repeatKey]];
      stream.send({ ...rows, repeatKeys, acceptedMs: [Date.now()] });
    }
    stream.through(lsn);
    return lsn;
  };
}

/** The values of a metric in some generations, by the label `pod`. */
export async function valuesIn(
  client: FlightClient,
  generations: readonly { readonly name: string }[],
  metric: string,
): Promise<Record<string, number[]>> {
  const query = { tenant: 'default', generations: generations.map(({ name }) => name), wanted: 'samples' } as const;
  const parts = await callAction(client, headAction, { ...query, matchers: [['__name__', '=', metric]] });
  const source = sourceOfTenants(new Map([['default', storeOf(decodeHeadParts(parts).groups)]]));
  const times = { startMs: 0, endMs: Date.now() + 3_600_000, seriesMax: 1e6, signal: undefined, warn() {} };
  const found: Record<string, number[]> = {};
  for await (const batch of source.select({ ...times, matchers: [createMatcher('__name__', '=', metric)] }))
    for (const { labels, values } of batch) found[labels[labels.indexOf('pod') + 1]!] = [...values];
  return found;
}
