import { setTimeout as sleep } from 'node:timers/promises';

export const protobufHeaders = { 'content-type': 'application/x-protobuf' };

/** Sends a request over HTTP. A busy database gets it again. @throws if it is refused for another reason */
export async function postUntilAccepted(url: string, headers: Record<string, string>, body: Uint8Array): Promise<void> {
  for (; ; await sleep(200)) {
    const response = await fetch(url, { method: 'POST', headers, body: body as Uint8Array<ArrayBuffer> });
    const text = await response.text();
    if (response.ok) return;
    if (response.status !== 429 && response.status !== 503)
      throw new Error(`${url} answered ${response.status}: ${text}`);
  }
}

/** The headers of a query. Each system compresses at another level, or not at all, which would distort its times. */
export const uncompressed = { 'accept-encoding': 'identity' } as const;
