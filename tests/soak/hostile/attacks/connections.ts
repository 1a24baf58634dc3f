import { type Attack, closed, keepUp, open } from '../attack.ts';
import { greeting } from '../http2-bytes.ts';

const beginnings = ['', 'PRI * HT', 'GET / HTTP/1.1\r\nhost: localhost\r\n', greeting, Buffer.of(0x16, 3, 1, 2, 0, 1)];

/** Opens many connections that send little or nothing and stay open. */
export const connections: Attack = (port, signal) =>
  keepUp(signal, { tasks: 300, pauseMs: 1000 }, async (number) => {
    const socket = open(port, signal);
    socket.write(beginnings[number % beginnings.length]!);
    // Most connections are closed again, and some stay.
    await closed(socket, signal, number % 3 === 0 ? 30_000 : 200);
  });
