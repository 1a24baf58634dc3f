import { randomBytes, randomUUID } from 'node:crypto';
import type { SystemClient } from '../../system/client.ts';
import { until } from '../../system/until.ts';

/**
 * Each request has so many records of so many bytes. The first four exceed gRPC's default limit of 4 MiB together, and
 * the others each by itself.
 */
const requests = [...Array.from({ length: 4 }, () => [500, 2500] as const), [1500, 10_000], [1, 6_000_000]] as const;

/** Sends large log records to a collector, and expects SignalDB to have each one once. */
export async function checkLargeLogs(otlpHttp: number, signaldb: Pick<SystemClient, 'sql'>): Promise<void> {
  const service = randomUUID();
  await Promise.all(requests.map(([records, bytes]) => send(otlpHttp, service, records, bytes)));
  const sent = requests.reduce((sum, [records]) => sum + records, 0);
  const count = async () => {
    const [row] = await signaldb.sql(`SELECT count(*) AS records FROM logs WHERE service_name = '${service}'`);
    return Number(row!.records);
  };
  await until(count, (stored) => stored === sent, 120_000);
}

async function send(otlpHttp: number, service: string, records: number, bytes: number): Promise<void> {
  const logRecords = Array.from({ length: records }, () => ({
    timeUnixNano: `${Date.now()}000000`,
    body: { stringValue: randomBytes(bytes / 2).toString('hex') },
  }));
  const resource = { attributes: [{ key: 'service.name', value: { stringValue: service } }] };
  const answer = await fetch(`http://127.0.0.1:${otlpHttp}/v1/logs`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] }),
  });
  if (!answer.ok) throw new Error(`the collector answers ${answer.status}: ${await answer.text()}`);
}
