import { expect, it } from '@jest/globals';
import { openRowGroups, type RowGroup } from '@signaldb/columns';
import { columnsSignature, type LogSummary } from '@signaldb/log-engine/log-summary';
import { createSignalAppender } from '@signaldb/otlp-rows';
import { bytesReader } from '@signaldb/parquet';
import { encode } from '@signaldb/parquet/testing/batches';
import { Cache } from '@signaldb/runtime/cache';
import { encodeOptionsOf, signalTableOf } from '@signaldb/tables';
import { currentSummary } from './current-summary.ts';

/** A stored line with some attributes, whose resource has `host.name`. */
async function rowsWith(attributes: Record<string, object>): Promise<RowGroup> {
  const listOf = (values: Record<string, object>) => Object.entries(values).map(([key, value]) => ({ key, value }));
  const resource = {
    attributes: listOf({ 'service.name': { stringValue: 'shop' }, 'host.name': { stringValue: 'a' } }),
  };
  const record = { timeUnixNano: '1767225600000000000', body: { stringValue: 'a' }, attributes: listOf(attributes) };
  const request = { resourceLogs: [{ resource, scopeLogs: [{ logRecords: [record] }] }] };
  const appender = createSignalAppender({ signal: 'logs' });
  appender.append(Buffer.from(JSON.stringify(request)), 'json');
  appender.commit(1, Date.UTC(2026, 0, 1));
  const batches = appender.seal().map(({ batch }) => batch);
  const [file] = encode(batches, encodeOptionsOf(signalTableOf('logs')!));
  const place = { cache: new Cache({ bytesMax: 1 << 20 }), key: 'file' };
  return (await openRowGroups(bytesReader(file!.bytes), place))[0]!;
}

const summaryWith = (columns?: number): LogSummary => ({
  info: { baseNs: '0', otherNames: [], isDistinct: true, ...(columns !== undefined && { columns }) },
  file: {},
  rowGroup: 0,
  has: () => false,
  read: async () => undefined,
});

it.each<[Record<string, object>, boolean]>([
  [{}, true],
  [{ user: { stringValue: 'x' }, status: { intValue: '200' } }, true],
  [{ observed_timestamp: { stringValue: '1' } }, false],
  [{ host_name: { stringValue: 'b' } }, false],
  [{ host: { kvlistValue: { values: [{ key: 'name', value: { stringValue: 'b' } }] } } }, false],
])('with the attributes %j, trusts that a summary of version 0.3 has no duplicates: %s', async (attributes, trusts) => {
  const rows = await rowsWith(attributes);
  expect(currentSummary(summaryWith(), rows, false)!.info.columns).toBe(trusts ? columnsSignature(rows) : undefined);
});

it('ignores a summary whose columns have changed, or may have', async () => {
  const rows = await rowsWith({});
  const summary = summaryWith(columnsSignature(rows));
  expect(currentSummary(summary, rows, true)).toBe(summary);
  expect(currentSummary(summary, await rowsWith({ user: { stringValue: 'x' } }), false)).toBeUndefined();
  expect(currentSummary(summaryWith(), rows, true)).toBeUndefined();
});
