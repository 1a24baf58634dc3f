import { expect, it } from '@jest/globals';
import type { FlightService } from '@signaldb/flight';
import { logStreamAck } from '@signaldb/protocol';
import { disposable, pause } from '@signaldb/runtime/async';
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

it('keeps its stream while no control plane could assign the WAL to another writer', async () => {
  await using harness = disposable(await createHarness('inproc'));
  const { controlPlane } = harness;
  const first = await harness.startWriter(createStandInWriter(), 'writer-1');
  const acceptor = await harness.start({ rebalanceDelayMs: 20 });
  await acceptor.otlp.traces(['before']);
  await until(() => first.writer.rows.length === 1, 'the first span is committed');
  controlPlane.setHealthy('writer-1', false);
  const second = await harness.startWriter(createStandInWriter(), 'writer-2');
  controlPlane.isAway = true;
  await pause(200);
  await acceptor.otlp.traces(['during']);
  await until(() => first.writer.rows.length === 2, 'the same writer has the second span');
  controlPlane.isAway = false;
  await until(() => second.writer.streams === 1, 'the WAL has moved');
});

it('tells the writer when it has rejected a request for lack of time', async () => {
  await using harness = disposable(await createHarness('inproc'));
  const { writer } = await harness.startWriter();
  const acceptor = await harness.start();
  const reports = () => writer.messages.filter((message) => message.kind === 'through' && message.isOverloaded);
  await acceptor.otlp.traces(['calm']);
  await until(() => writer.rows.length === 1, 'the first span is committed');
  expect(reports()).toEqual([]);
  writer.stall();
  const send = (i: number) => acceptor.otlp.traces([`${i}`.padEnd(1 << 20, 'x')]);
  await send(0);
  await pause(200);
  const outcomes = await Promise.all([1, 2, 3, 4, 5, 6].map((i) => send(i).catch(({ details }) => details)));
  expect(outcomes).toContainEqual(expect.stringContaining('among the heaviest'));
  writer.resume();
  await acceptor.otlp.traces(['after']);
  await until(() => reports().length > 0, 'the writer has been told');
});
