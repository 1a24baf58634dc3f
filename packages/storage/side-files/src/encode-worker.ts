// The entry point of the encoder's thread in a writer.
import { parentPort } from 'node:worker_threads';
import { dropUnusedInts, serveEncoder } from '@signaldb/parquet/thread';
import { keepThreadSmall, tidyBetweenTasks } from '@signaldb/runtime/garbage';
import { lowerThreadPriority } from '@signaldb/runtime/threads';
import { signalSideFiles } from './signal-side-files.ts';

keepThreadSmall(dropUnusedInts);
// A surge is held back while the encoder is behind, so it gets the cores that others leave.
lowerThreadPriority();
serveEncoder(signalSideFiles);
parentPort!.on('message', () => setImmediate(() => void tidyBetweenTasks()));
