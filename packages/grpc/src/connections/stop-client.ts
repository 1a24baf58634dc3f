import { constants, type ServerHttp2Stream } from 'node:http2';

const stopAgainMs = 5;

/**
 * Tells a client that has got its response not to send the rest. HTTP/2 drops unwritten data on a reset, so that data is
 * written first. The reset waits for the end of the current read: within it, Node 24.18 frees the stream and reads on.
 */
export function stopClient(stream: ServerHttp2Stream): void {
  setImmediate(function stop() {
    if (stream.closed || stream.destroyed) return;
    if (stream.session?.state.outboundQueueSize) setTimeout(stop, stopAgainMs);
    else stream.close(constants.NGHTTP2_NO_ERROR);
  });
}
