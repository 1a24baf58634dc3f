export * from './parse-time.ts';
export * from './time-range.ts';
