import { expect, it } from '@jest/globals';
import { openStream, spansOf } from '../testing/acceptor.ts';
import { openHarness } from '../testing/harness.ts';

it.each([
  [10, []],
  [2000, [true, false]],
])('tells acceptors about %d rows that wait for the encoder: %j', async (spans, reports) => {
  const harness = await openHarness();
  try {
    const { client } = await harness.start({ memoryBytesMax: 1 << 19, commitIntervalMs: 20 });
    const stream = openStream(client, { logId: 'a', epoch: 1 });
    stream.send(spansOf([1], { spans }));
    stream.through(1);
    await stream.acknowledged(1);
    expect(stream.backPressure).toEqual(reports);
  } finally {
    await harness.close();
  }
});
