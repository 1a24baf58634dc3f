import { expect, it } from '@jest/globals';
import type { FlightService } from '@signaldb/flight';
import { logStreamAck } from '@signaldb/protocol';
import { disposable } from '@signaldb/runtime/async';
import { until } from '@signaldb/runtime/testing/until';
import { createHarness } from '../testing/harness.ts';
import { createStandInWriter } from '../testing/stand-in-writer.ts';

it('trims the WAL only up to what is committed, whatever else a writer has acknowledged', async () => {
  await using harness = disposable(await createHarness('inproc'));
  const failing = createStandInWriter();
  let hasFailed = false;
  /** Commits the first record. Fails for good after the upload of the second. */
  const doExchange: FlightService['doExchange'] = async function* (incoming, context) {
    if (hasFailed) return;
    let isOpen = false;
    for await (const message of failing.service.doExchange!(incoming, context)) {
      yield message;
      const ack = isOpen && logStreamAck.parse(message.appMetadata!);
      isOpen = true;
      hasFailed = ack && ack.lsn === 2 && ack.durabilityLevel === 'object_storage';
      if (hasFailed) return;
    }
  };
  const first = await harness.startWriter({ ...failing, service: { doExchange } });
  const acceptor = await harness.start({ drainMsMax: 100 });
  failing.holdCommits = true;
  await acceptor.otlp.traces(['committed']);
  await until(() => failing.throughLsn === 1, 'the writer has the first record');
  await acceptor.otlp.traces(['uploaded']);
  failing.holdCommits = false;
  await until(() => hasFailed, 'the writer has failed');
  await acceptor.close();
  await first.stop();

  // This writer has no watermark, so it gets all that the WAL has kept.
  const { writer } = await harness.startWriter();
  await (await harness.start()).otlp.traces(['last']);
  await until(() => writer.rows.some(({ name }) => name === 'last'), 'all is committed');
  expect(writer.rows.map(({ name }) => name)).toEqual(['uploaded', 'last']);
});
