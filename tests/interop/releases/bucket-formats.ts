// The formats that save requests to a bucket: the trace index, bundles, word indexes of version 2, and the range cache.
// A query is right without them too, so the checks also count what it reads.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRestCatalogClient } from '@signaldb/iceberg';
import { freePorts } from '@signaldb/runtime/testing/free-ports';
import { hoursOfSegment } from '../../../packages/storage/side-files/src/day-index/index.ts';
import { parseRoot } from '../../../packages/storage/side-files/src/trace-index/index.ts';
import { openClusterStore } from '../../system/cluster-store.ts';
import { ruleClient } from '../../system/rule-client.ts';
import { until } from '../../system/until.ts';
import { repository } from './checkout.ts';
import type { Release } from './releases.ts';
import { get, metricTotal, type Ports, withServer } from './server.ts';
import { eagerFlags } from './stored-formats.ts';

/** Each hour has a file of spans. Smaller tables get no bundles. */
const hours = 256;
const lineCount = 20_000;
const endSeconds = (Math.floor(Date.now() / 3_600_000) - 5) * 3600;
const range = `start=${endSeconds - hours * 3600}&end=${endSeconds + 3600}`;
const namesPath = `/api/v2/search/tag/name/values?${range}`;
const idOf = (n: number): string => hash('md5', String(n));

/** Lets a release store these formats below `dir`, and checks that this code uses them, and replaces the bundles. */
export async function upgradeBucket({ hasRollUps }: Release, checkout: string, dir: string): Promise<void> {
  const [port] = await freePorts(1);
  const store = await openClusterStore({ dir, store: 's3', port: port!, address: '127.0.0.1', launcher: [] });
  const args = [`--data-dir=${join(dir, 'data')}`, ...store.flags, '--writer-merged-hours-bytes-max=0'];
  // Nothing is built again, and only queries read the bucket.
  const quietArgs = [...args, '--writer-maintenance-interval-ms=1h'];
  try {
    const stored = (pattern: string): string[] => globSync(join(store.folder!, '**', pattern));
    const versions = () => stored('*.words').map((path) => readFileSync(path).readUInt32LE(4));
    async function untilRolledUp(ports: Ports): Promise<void> {
      async function rolledUpHours(): Promise<number> {
        const [path] = stored(`trace-index/${(await propertiesOf(ports))['signaldb.trace-index']}`);
        const { rollUps = [] } = parseRoot(readFileSync(path!));
        return rollUps.filter(({ kind }) => kind.startsWith('spans')).flatMap(hoursOfSegment).length;
      }
      await until(
        () => rolledUpHours().catch(String),
        (count) => count === hours,
        400_000,
      );
    }
    await withServer(checkout, [...args, ...eagerFlags], 'SIGTERM', async (ports) => {
      await storeRows(ports);
      await (hasRollUps ? untilRolledUp(ports) : untilBundled(ports));
      await until(versions, (all) => all.includes(2), 120_000);
    });
    await withServer(checkout, quietArgs, 'SIGTERM', checkLine);
    await withServer(repository, quietArgs, 'SIGKILL', checkReads);
    await withServer(repository, [...args, ...eagerFlags], 'SIGKILL', async (ports) => {
      await untilRolledUp(ports);
      await until(
        () => stored('bundles/*'),
        (left) => left.length === 0,
      );
    });
    assert.deepEqual(stored('bundles/*'), []);
    await withServer(repository, quietArgs, 'SIGKILL', async (ports) => {
      assert.equal(JSON.parse(await withFewRequests(ports, namesPath)).tagValues.length, hours);
    });
    // After a rollback, the older release has to read a trace index to which this code has added roll-ups.
    await withServer(checkout, [...args, ...eagerFlags], 'SIGKILL', async (ports) => {
      assert.match(await get(ports.tempo, `/api/traces/${idOf(30)}`), /"hour 30"/);
      assert.equal(JSON.parse(await get(ports.tempo, namesPath)).tagValues.length, hours);
      await checkLine(ports);
    });
  } finally {
    await store.server!.kill();
  }
}

async function propertiesOf(ports: Ports): Promise<Readonly<Record<string, string>>> {
  const catalog = createRestCatalogClient({ uri: `http://127.0.0.1:${ports.catalog}` });
  return (await catalog.loadTable('default', 'traces')).metadata.properties;
}

async function storeRows(ports: Ports): Promise<void> {
  const { json } = ruleClient(`http://127.0.0.1:${ports.otlp}`, { 'content-type': 'application/json' });
  const logRecords = Array.from({ length: lineCount }, (_, i) => ({
    timeUnixNano: `${endSeconds * 1000 + i}000000`,
    // An id in every line would fill the index's filters.
    body: { stringValue: `order ${i % 7 === 0 ? idOf(i) : idOf(i).replace(/.{8}/g, '$& ')}` },
  }));
  const spans = Array.from({ length: hours }, (_, hour) => {
    const time = `${endSeconds - hour * 3600}000000000`;
    const ids = { traceId: idOf(hour), spanId: idOf(hour).slice(16) };
    return { ...ids, name: `hour ${hour}`, startTimeUnixNano: time, endTimeUnixNano: time };
  });
  await json('POST', '/v1/logs', { resourceLogs: [{ scopeLogs: [{ logRecords }] }] });
  await json('POST', '/v1/traces', { resourceSpans: [{ scopeSpans: [{ spans }] }] });
}

async function untilBundled(ports: Ports): Promise<void> {
  await until(
    () => propertiesOf(ports).catch(() => ({})),
    (found) => 'signaldb.bundles' in found && 'signaldb.trace-index' in found,
    300_000,
  );
}

async function checkLine({ tempo }: Ports): Promise<void> {
  const query = encodeURIComponent(`{service_name=~".+"} |= "${idOf(7)}"`);
  const { data } = JSON.parse(await get(tempo, `/loki/api/v1/query_range?query=${query}&${range}`));
  assert.equal(data.result[0].values[0][1], `order ${idOf(7)}`);
  const lines = data.stats.summary.totalLinesProcessed;
  assert.ok(lines < lineCount, `the word index left ${lines} lines to search`);
}

async function withFewRequests(ports: Ports, path: string): Promise<string> {
  const before = await metricTotal(ports.ops, 'signaldb_object_store_requests_total');
  const body = await get(ports.tempo, path);
  // Scrapes in quick succession get the same text.
  const after = await until(
    () => metricTotal(ports.ops, 'signaldb_object_store_requests_total'),
    (count) => count > before,
  );
  assert.ok(after - before < hours / 2, `${path} took ${after - before} requests`);
  return body;
}

async function checkReads(ports: Ports): Promise<void> {
  await checkLine(ports);
  const read = await until(
    () => metricTotal(ports.ops, 'signaldb_querier_range_read_bytes_total'),
    (bytes) => bytes > 0,
  );
  const fetched = await metricTotal(ports.ops, 'signaldb_querier_range_fetched_bytes_total');
  assert.ok(fetched < read / 2, `the range cache lacked ${fetched} of ${read} bytes`);
  assert.match(await withFewRequests(ports, `/api/traces/${idOf(30)}`), /"hour 30"/);
  assert.equal(await metricTotal(ports.ops, 'signaldb_query_fallbacks_total'), 0);
}
