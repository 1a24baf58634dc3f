import { expect, it } from '@jest/globals';
import { responsesKey, watchResponses } from '@signaldb/protocol';
import { OtherResponses } from './other-responses.ts';
import { Responses } from './responses.ts';

/** The periods that count as ended after one report and one failed call. */
async function endedAfterTimeOut(hasStoodStill: boolean): Promise<number> {
  const { report } = new Responses({ saved: undefined, repeatMsMax: 60_000, now: () => 1 });
  const askedAgain = Promise.withResolvers<void>();
  let [calls, wokeMs] = [0, -Infinity];
  async function* doAction(): AsyncGenerator<Uint8Array, unknown, unknown> {
    if (++calls === 1) return yield watchResponses.result.encode(report);
    if (calls > 2) return await new Promise(() => askedAgain.resolve());
    if (hasStoodStill) wokeMs = performance.now() + 1;
    throw new Error('The deadline passed');
  }
  const services = [{ serviceId: 'other', metadata: { [responsesKey]: '1' } }];
  const options = {
    membership: { serviceId: 'own', state: { services } },
    clients: { get: () => ({ doAction }) },
    now: () => 1,
    wokeMs: () => wokeMs,
  };
  const others = new OtherResponses(options as never, []);
  others.update();
  await askedAgain.promise;
  others.close();
  return others.ended.length;
}

it('takes an acceptor that does not respond for one whose responses may be lost', async () => {
  expect(await endedAfterTimeOut(false)).toBe(1);
});

it('does not if this process stood still during the call, even if it woke up right at the deadline', async () => {
  expect(await endedAfterTimeOut(true)).toBe(0);
});
