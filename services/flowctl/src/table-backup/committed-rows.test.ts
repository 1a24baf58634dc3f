import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { exampleService } from '../testing/example-service.ts';
import { type RunningFlowctl, runFlowctl } from '../testing/running-flowctl.ts';
import { rowsAreCommitted } from './committed-rows.ts';

let dir: string;
let flowctl: RunningFlowctl;
beforeEach(async () => {
  dir = mkdtempSync(join(tmpdir(), 'signaldb-committed-rows-'));
  flowctl = await runFlowctl(dir);
});
afterEach(async () => {
  await flowctl.close();
  rmSync(dir, { recursive: true, force: true });
});

it('rows of an acceptor that is gone count as committed when its log is drained', async () => {
  const plane = flowctl.controlPlane;
  await plane.register(exampleService('w'));
  await plane.register(exampleService('a', { role: 'acceptor', type: 'source' }));
  const { epoch } = await plane.assignLog({ logId: 'l', acceptorId: 'a', writerId: 'w' });
  await plane.unregister('a');
  const areCommitted = () => rowsAreCommitted({ plane, waitMsMax: 0, signal: new AbortController().signal });
  expect(await areCommitted()).toBe(false);
  await plane.drainLog({ logId: 'l', epoch });
  expect(await areCommitted()).toBe(true);
});

const inMemory = { last_lsn: 7, settled_lsn: 5, durable_lsn: 5, committed_lsn: 5 };
const onDisk = { ...inMemory, settled_lsn: 7, durable_lsn: 7 };

it.each([
  ['are committed', [onDisk, { last_lsn: 9, settled_lsn: 9, durable_lsn: 9, committed_lsn: 7 }]],
  ['are refused by a full disk', [{ ...inMemory, last_lsn: 9, settled_lsn: 7 }]],
])('waits until records that an acceptor had only in memory %s', async (_, later) => {
  const plane = flowctl.controlPlane;
  const { epoch } = await plane.register(exampleService('a', { role: 'acceptor', type: 'source' }));
  const reports = [inMemory, inMemory, inMemory, ...later];
  async function listServices() {
    await plane.heartbeat({ serviceId: 'a', epoch, metrics: reports.shift()! });
    return plane.listServices();
  }
  const options = { plane: { ...plane, listServices }, waitMsMax: 60_000, signal: new AbortController().signal };
  expect(await rowsAreCommitted(options)).toBe(true);
  expect(reports).toEqual([]);
});
