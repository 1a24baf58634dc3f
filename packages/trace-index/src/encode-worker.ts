// The entry point of an encoder's thread that builds only the side files of spans.
import { serveEncoder } from '@signaldb/parquet/thread';
import { buildSideFiles } from './build-side-files.ts';

serveEncoder({ build: buildSideFiles });
