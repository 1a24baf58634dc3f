// The entry point of the encoder's thread in a writer.
import { dropUnusedInts, serveEncoder } from '@signaldb/parquet/thread';
import { keepThreadSmall } from '@signaldb/runtime/garbage';
import { signalSideFiles } from './signal-side-files.ts';

keepThreadSmall(dropUnusedInts);
serveEncoder(signalSideFiles);
