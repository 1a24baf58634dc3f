import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { sideFileOf, wantedProperty, wantedSinceProperty } from '@signaldb/tables';
import { summarizedRowsMin } from '@signaldb/trace-engine/summary-format';
import { openStream, spansOf, timeOfSpans } from '../../testing/acceptor.ts';
import { openHarness } from '../../testing/harness.ts';

const hourMs = 3_600_000;

it('builds summaries only as far back as queries have missed them, and the trace index unasked', async () => {
  await using cleanUp = new AsyncDisposableStack();
  const harness = cleanUp.adopt(await openHarness({ now: timeOfSpans }), (own) => own.close());
  const { client, writer } = await harness.start({
    maintenanceIntervalMs: 50,
    allTablesIntervalMs: 50,
    mergedHoursBytesMax: 0,
  });
  const stream = openStream(client, { logId: 'a', epoch: 1 });
  await stream.opened;
  const hourOf = (lsn: number) => Math.floor(timeOfSpans() / hourMs) - lsn;
  for (let lsn = 1; lsn <= 32; lsn++)
    stream.send(spansOf([lsn], { spans: lsn <= 2 ? summarizedRowsMin : 1, hour: hourOf(lsn) }));
  stream.through(32);
  await stream.acknowledged(32, 'memory');
  await writer.flush();
  const summaries = async () =>
    (await harness.files('default', 'traces')).filter((file) => existsSync(sideFileOf(file, 'spanSummary')));
  const hasIndex = async () =>
    'signaldb.trace-index' in (await harness.catalog.loadTable('default', 'traces')).metadata.properties;
  while (!(await hasIndex())) await sleep(50);
  for (const count of [1, 2]) {
    // Further rounds must build nothing.
    await sleep(500);
    expect(await summaries()).toHaveLength(count - 1);
    const updates = {
      [wantedProperty('spanSummary')]: 'true',
      [wantedSinceProperty('spanSummary')]: `${hourOf(count) * hourMs}`,
    };
    await harness.catalog.commitTable('default', 'traces', {
      requirements: [],
      updates: [{ action: 'set-properties', updates }],
    });
    while ((await summaries()).length < count) await sleep(50);
  }
});
