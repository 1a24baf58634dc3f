import { expect, it } from '@jest/globals';
import { Status } from '@signaldb/grpc';
import { createRandom } from '../../../bench/shop/random.ts';
import { type Attempt, sendWithRetries } from './retry.ts';

/** Answers the attempts one after another; the last answer is for all further ones. */
async function send(...answers: Attempt[]) {
  let attempts = 0;
  const isAcknowledged = await sendWithRetries(async () => answers[Math.min(attempts++, answers.length - 1)]!, {
    random: createRandom(1),
    onFailure: () => undefined,
  });
  return { attempts, isAcknowledged };
}
const acknowledged: Attempt = { isAcknowledged: true };
const failed = (status: number): Attempt => ({ isAcknowledged: false, status, retryDelayMs: 0 });

it.each([Status.UNAVAILABLE, Status.DEADLINE_EXCEEDED, Status.RESOURCE_EXHAUSTED])(
  'sends again after status %s',
  async (status) => {
    expect(await send(failed(status), failed(status), acknowledged)).toEqual({ attempts: 3, isAcknowledged: true });
  },
);

it('gives up what the server rejects for good', async () => {
  const full: Attempt = { isAcknowledged: false, status: Status.RESOURCE_EXHAUSTED };
  expect(await send(full, acknowledged)).toEqual({ attempts: 1, isAcknowledged: false });
  expect(await send(failed(Status.INVALID_ARGUMENT))).toEqual({ attempts: 1, isAcknowledged: false });
});
