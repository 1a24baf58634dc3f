// The entry point of the encoder's thread in a writer.
import { serveEncoder } from '@signaldb/parquet/thread';
import { buildSideFiles } from '@signaldb/trace-index/thread';
import { buildForHotFile } from './kinds.ts';
import { keepThreadSmall } from './thread-garbage.ts';

keepThreadSmall();
serveEncoder({ build: buildSideFiles, buildOfRows: buildForHotFile });
