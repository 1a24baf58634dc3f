// The thread of `createEncoder` if it builds no side files.
import { serveEncoder } from './serve-encoder.ts';

serveEncoder();
