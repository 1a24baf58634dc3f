import { zstdCompressSync } from 'node:zlib';
import { expect, it } from '@jest/globals';
import type { Message } from '../core/messages.ts';
import { createArrowFlightTransport } from './flight-transport.ts';
import { decompressFrame } from './frame-compression.ts';

it('a member compresses for a peer that has accepted it', async () => {
  const sender = createArrowFlightTransport('127.0.0.1:0', { compression: 'zstd' });
  const receiver = createArrowFlightTransport('127.0.0.1:0');
  try {
    const received = Promise.withResolvers<Message>();
    receiver.receiveMessage(received.resolve);
    await sender.start({ clusterId: 'c', id: 'a' });
    sender.connectToPeer('b', (await receiver.start({ clusterId: 'c', id: 'b' })).endpoint);
    while (!sender.getHealthStatus().get('b')?.isConnected) await new Promise(setImmediate);
    const message: Message = {
      from: 'a',
      to: 'b',
      term: 1,
      body: { type: 'propose', commands: [Buffer.alloc(300_000, 'x')] },
    };
    sender.sendMessage(message);
    expect(await received.promise).toEqual(message);
    expect(sender.getMetricsCollector().collect().bytes_sent).toBeLessThan(10_000);
  } finally {
    await Promise.all([sender.close(), receiver.close()]);
  }
});

it('a frame that expands beyond the limit is rejected', () => {
  expect(() => decompressFrame(zstdCompressSync(Buffer.alloc(9 << 20)))).toThrow(/larger than/);
});
