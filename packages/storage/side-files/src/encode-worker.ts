// The entry point of the encoder's thread in a writer.
import { serveEncoder } from '@signaldb/parquet/thread';
import { keepThreadSmall } from '@signaldb/runtime/garbage';
import { signalSideFiles } from './signal-side-files.ts';

keepThreadSmall();
serveEncoder(signalSideFiles);
