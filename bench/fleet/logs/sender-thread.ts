// Creating the lines of a second blocks a thread for longer than most queries take, so it has its own.
import { parentPort, workerData } from 'node:worker_threads';
import { linesBySecond } from './lines.ts';
import { sendLines } from './send.ts';

const { urls, start, seconds, nodes, progress, ...pace } = workerData;
const onProgress = (ms: number) => Atomics.store(progress, 0, Math.floor(ms / 1000) - start);
parentPort!.postMessage(await sendLines(urls, linesBySecond(start, seconds, nodes), pace, onProgress));
