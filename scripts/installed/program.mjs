// The compiled program, as signaldb.mjs starts it. That process can't pass on SIGKILL. So this one kills itself when
// their pipe closes, instead of keeping the ports and the data folder.
import { Socket } from 'node:net';

const die = () => process.kill(process.pid, 'SIGKILL');
new Socket({ fd: 3 }).on('close', die).on('error', die).resume().unref();

await import('../../dist/signaldb/main.js');
