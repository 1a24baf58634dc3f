import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, jest } from '@jest/globals';
import { arrowToIcebergSchema } from '@signaldb/iceberg';
import { transactionMessage } from '@signaldb/protocol';
import { tableFromArrays } from 'apache-arrow';
import { BackPressure } from '../pacing/back-pressure.ts';
import { openHarness } from '../testing/harness.ts';

it('holds a pipeline’s rows while the encoder is behind, and counts them as its work', async () => {
  const harness = await openHarness();
  const isActive = jest.spyOn(BackPressure.prototype, 'isActive', 'get').mockReturnValue(true);
  const add = jest.spyOn(BackPressure.prototype, 'add');
  try {
    const batch = tableFromArrays({ n: Int32Array.of(1, 2) }).batches[0]!;
    await harness.catalog.createNamespace('a');
    const { metadata } = await harness.catalog.createTable('a', {
      name: 't',
      schema: arrowToIcebergSchema(batch.schema),
    });
    const opening = { tenant: 'a', tableName: 't', tableUuid: metadata['table-uuid'], producer: 'p' };
    const { client } = await harness.start();
    const committed = Readable.from(
      client.doPut(
        Readable.from([
          { appMetadata: transactionMessage.encode({ kind: 'opening', ...opening }) },
          { batch },
          { appMetadata: transactionMessage.encode({ kind: 'commit', round: 1, checkpoint: '' }) },
        ]),
      ),
    ).toArray();
    await pause(300);
    expect(add).not.toHaveBeenCalled();
    isActive.mockRestore();
    expect(await committed).toHaveLength(1);
    expect(add.mock.calls).toEqual([[batch.data.byteLength], [-batch.data.byteLength]]);
  } finally {
    jest.restoreAllMocks();
    await harness.close();
  }
});
