export { parseDurationNs } from '@signaldb/codecs/duration';
export * from './parse-time.ts';
export * from './time-range.ts';
