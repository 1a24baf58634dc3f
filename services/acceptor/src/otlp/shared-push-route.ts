// Cortex' remote write and Loki's old push API have the same path, and may have the same headers.
import { mediaType, pushPaths } from '@signaldb/http-writes';
import type { PushRoute } from './push-route.ts';

const [firstField, brace] = [0x0a, 0x7b];

/**
 * Both messages begin with a field 1 within a field 1. In Loki's, that is the labels in braces. In remote write, it is a
 * message. A snappy block begins with its length and the header of a literal, and these first bytes follow as they are.
 */
function hasLogs(block: Buffer): boolean {
  const afterVarint = (at: number) => at + block.subarray(at, at + 5).findIndex((byte) => byte < 0x80) + 1;
  const header = afterVarint(0);
  // The values 60 to 63 mean that 1 to 4 further bytes have the literal's length.
  const request = header + 1 + Math.max(0, (block[header]! >> 2) - 59);
  const stream = afterVarint(request + 1);
  return block[request] === firstField && block[stream] === firstField && block[afterVarint(stream + 1)] === brace;
}

/** Passes each request to the route of its protocol. */
export function sharedPushRoute(remoteWrite: PushRoute, loki: PushRoute): PushRoute {
  return {
    path: pushPaths.remoteWriteOrLoki,
    open(headers, url, source) {
      const encoding = headers['content-encoding']?.toLowerCase() ?? 'snappy';
      if (mediaType(headers['content-type']) === 'application/json' || ['gzip', 'deflate'].includes(encoding))
        return loki.open(headers, url, source);
      if (headers['x-prometheus-remote-write-version'] || encoding !== 'snappy')
        return remoteWrite.open(headers, url, source);
      return {
        encoding: 'identity',
        write(tenant, block, isGone) {
          // Without headers, Loki's route takes the block as it was sent.
          const opened = hasLogs(block) ? loki.open({}, url, source) : remoteWrite.open(headers, url, source);
          this.signal = opened.signal;
          return opened.write(tenant, block, isGone);
        },
      };
    },
  };
}
