// The entry point of the encoder's thread in a writer.
import { parentPort } from 'node:worker_threads';
import { dropUnusedInts, serveEncoder } from '@signaldb/parquet/thread';
import { keepThreadSmall, tidyBetweenTasks } from '@signaldb/runtime/garbage';
import { signalSideFiles } from './signal-side-files.ts';

keepThreadSmall(dropUnusedInts);
serveEncoder(signalSideFiles);
parentPort!.on('message', () => setImmediate(() => void tidyBetweenTasks()));
