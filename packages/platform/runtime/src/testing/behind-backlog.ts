import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { connect } from 'node:net';

/**
 * Posts JSON to a server of this process, and leaves without waiting for the response. Meanwhile, the process is so busy
 * that the connection waits behind others for three seconds, although its timers run.
 */
export async function abandonBehindBacklog(port: number, path: string, json: string): Promise<void> {
  const work = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300);
  subscribe('net.server.socket', work);
  const others = Array.from({ length: 10 }, () => connect(port, '127.0.0.1'));
  try {
    const headers = `host: 127.0.0.1\r\ncontent-type: application/json\r\ncontent-length: ${Buffer.byteLength(json)}`;
    await once(connect(port, '127.0.0.1').end(`POST ${path} HTTP/1.1\r\n${headers}\r\n\r\n${json}`).resume(), 'close');
  } finally {
    unsubscribe('net.server.socket', work);
    for (const socket of others) socket.destroy();
  }
}
