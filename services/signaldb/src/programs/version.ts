import { programVersion } from '@signaldb/runtime';

export const run = async (): Promise<void> => console.log(`signaldb ${programVersion}`);
