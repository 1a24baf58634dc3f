import { expect, it } from '@jest/globals';
import { connectFlight } from '@signaldb/flight';
import { Status } from '@signaldb/grpc';
import { createArrowFlightTransport } from './flight-transport.ts';

it('names its actions only to callers that know the secret', async () => {
  const transport = createArrowFlightTransport('grpc://127.0.0.1:0', { bearer: 'secret' });
  const { endpoint } = await transport.start({ clusterId: 'c', id: 'a' });
  const client = connectFlight(endpoint);
  const first = <T>(answers: AsyncIterable<T>) => answers[Symbol.asyncIterator]().next();
  try {
    for (const answers of [client.listActions(), client.doAction({ type: 'unknown', body: Buffer.of() })])
      await expect(first<unknown>(answers)).rejects.toMatchObject({ code: Status.UNAUTHENTICATED });
    const known = await first(client.listActions({ metadata: { authorization: 'Bearer secret' } }));
    expect(known.value).toMatchObject({ type: 'raft_message' });
  } finally {
    await client.close();
    await transport.close();
  }
});

it('returns its features to a peer', async () => {
  const transport = createArrowFlightTransport('grpc://127.0.0.1:0', { bearer: 'secret', features: ['x', 'y'] });
  const { endpoint } = await transport.start({ clusterId: 'c', id: 'a' });
  const client = connectFlight(endpoint);
  try {
    const action = { type: 'raft_features', body: new Uint8Array() };
    const results = await Array.fromAsync(client.doAction(action, { metadata: { authorization: 'Bearer secret' } }));
    expect(results.map((result) => Buffer.from(result).toString())).toEqual(['x', 'y']);
  } finally {
    await client.close();
    await transport.close();
  }
});
