// The entry point of the encoder's thread in a writer.
import { serveEncoder } from '@signaldb/parquet/thread';
import { buildSideFiles } from '@signaldb/trace-index/thread';
import { buildForHotFile } from './kinds.ts';

serveEncoder({ build: buildSideFiles, buildOfRows: buildForHotFile });
