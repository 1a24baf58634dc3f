import type { EncodedMessage } from '../stream/encode.ts';
import type { Http2Call } from './http2-call.ts';

/** The memory that a message uses in addition to its bytes. */
export const overheadBytes = 256;

/**
 * Sends the messages of an iterable. At most `bytesMax` wait to be sent, in addition to one message. Resolves when
 * everything is sent or the call has ended. Rejects with an error of the iterable.
 */
export async function sendRequests(
  call: Http2Call,
  requests: AsyncIterable<EncodedMessage>,
  bytesMax: number,
  over: AbortSignal,
): Promise<void> {
  const iterator = requests[Symbol.asyncIterator]();
  let waiting = 0;
  let wake = (): void => {};
  const stop = (): void => {
    wake();
    iterator.return?.().catch(() => {});
  };
  if (over.aborted) return stop();
  over.addEventListener('abort', stop, { once: true });
  try {
    for (;;) {
      const { done, value } = await iterator.next();
      if (over.aborted) return;
      if (done) break;
      const bytes = value.reduce((sum, part) => sum + part.length, overheadBytes);
      waiting += bytes;
      call.write(value, () => {
        waiting -= bytes;
        wake();
      });
      while (waiting > bytesMax && !over.aborted) {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    }
    call.end();
  } finally {
    over.removeEventListener('abort', stop);
  }
}
