import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { currentSnapshot } from '@signaldb/iceberg';
import { openStream, spansOf, timeOfSpans } from '../testing/acceptor.ts';
import { type Harness, openHarness } from '../testing/harness.ts';

let harness: Harness;
beforeEach(async () => {
  harness = await openHarness({ now: timeOfSpans });
});
afterEach(() => harness.close());

it('closes idle tables, and stores their later rows once', async () => {
  const { client } = await harness.start({ maintenanceIntervalMs: 10 });
  let epoch = 1;
  const stream = openStream(client, { logId: 'log', epoch });
  await stream.opened;
  for (let lsn = 1; lsn <= 6; lsn++) {
    stream.send(spansOf([lsn], { tenant: `t${lsn % 2}`, spans: 1 }));
    stream.through(lsn);
    await stream.acknowledged(lsn, 'iceberg_committed');
    await sleep(lsn * 15);
  }
  // The writer names the watermarks of its open tables, and the highest one of the others.
  let again = openStream(client, { logId: 'log', epoch: ++epoch });
  while (Object.keys((await again.opened).marks).length > 1) {
    await sleep(20);
    again = openStream(client, { logId: 'log', epoch: ++epoch });
  }
  again.send(spansOf([5, 7], { tenant: 't1', spans: 1 }));
  again.through(7);
  await again.acknowledged(7, 'iceberg_committed');
  const rowsOf = async (tenant: string) =>
    currentSnapshot((await harness.catalog.loadTable(tenant, 'traces')).metadata)?.summary['total-records'];
  expect([await rowsOf('t0'), await rowsOf('t1')]).toEqual(['3', '4']);
});
