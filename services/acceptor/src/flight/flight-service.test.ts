import { expect, it } from '@jest/globals';
import { type Account, theCluster } from '@signaldb/access';
import type { CallContext, FlightMessage } from '@signaldb/flight';
import { Metadata, Status } from '@signaldb/grpc';
import { logCopyHeader } from '@signaldb/protocol';
import { type AcceptorFlightOptions, createAcceptorFlight } from './flight-service.ts';

it('takes copies of write-ahead logs from services of the cluster alone', async () => {
  async function* serve(): AsyncGenerator<FlightMessage> {
    yield { appMetadata: Buffer.from('served') };
  }
  const service = createAcceptorFlight({ copies: { serve }, limitActions: [] } as unknown as AcceptorFlightOptions);
  const metadata = new Metadata();
  metadata.set(logCopyHeader, 'a log');
  const answer = (principal: Account) => {
    const context = { metadata, principal } as unknown as CallContext;
    return service.doExchange!((async function* () {})(), context)
      [Symbol.asyncIterator]()
      .next();
  };
  expect((await answer(theCluster)).value.appMetadata).toEqual(Buffer.from('served'));
  const user = { name: 'ada', tenants: '*', write: true } as const;
  await expect(answer(user)).rejects.toMatchObject({ code: Status.PERMISSION_DENIED });
});
