export { type SignaldbConfig, signaldbConfig } from './config.ts';
export { createSignaldb, type Signaldb } from './create-signaldb.ts';
