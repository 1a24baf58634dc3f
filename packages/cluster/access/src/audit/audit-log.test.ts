import { expect, it } from '@jest/globals';
import { createLogger, createMetrics } from '@signaldb/runtime';
import { AuditLog, type AuditRecord } from './audit-log.ts';

function open(tenant?: string) {
  const lines: AuditRecord[] = [];
  const metrics = createMetrics();
  const logger = createLogger({ destination: { write: (line) => void lines.push(JSON.parse(line)) } });
  return { lines, metrics, audit: new AuditLog({ logger, metrics, tenant }) };
}
const failed = { event: 'failed_query', account: 'eve', action: 'sql', outcome: 'failed' } as const;
const drop = { event: 'change', account: 'eve', action: 'drop_table', outcome: 'done' } as const;

it('bounds a flood without hiding other records, and counts what it leaves out', async () => {
  const { audit, lines, metrics } = open();
  for (let i = 0; i < 500; i++) audit.record(failed);
  audit.record({ ...failed, account: 'ada' });
  audit.record(drop);
  audit.endWindow();
  audit.record(failed);
  audit.endWindow();
  expect(lines.slice(60)).toMatchObject([{ account: 'ada' }, drop, { ...failed, omitted: 440 }, failed]);
  expect(String(await metrics.text())).toContain('signaldb_audit_records_dropped_total{reason="rate_limit"} 440');
});

it('bounds the records of many accounts, and their length', () => {
  const { audit, lines } = open();
  audit.record({ ...failed, query: 'x'.repeat(10_000) });
  for (let i = 1; i < 3000; i++) audit.record({ ...failed, account: `user ${i}` });
  audit.endWindow();
  expect(lines[0]!.query).toHaveLength(2000);
  expect(lines).toHaveLength(1101);
  expect(lines.reduce((sum, { omitted = 1 }) => sum + Number(omitted), 0)).toBe(3000);
});

it('repeats a failed batch with the same bytes, before later records', async () => {
  const { audit } = open('audit');
  const sent: string[] = [];
  const send = async (_: string, body: Uint8Array) => {
    if (sent.push(String(body)) === 1) throw new Error('unavailable');
  };
  audit.record(failed);
  await audit.store!.connect(send).close();
  audit.record(drop);
  await audit.store!.connect(send).close();
  audit.endWindow();
  expect(sent).toEqual([expect.stringContaining('failed_query'), sent[0], expect.stringContaining('drop_table')]);
});
