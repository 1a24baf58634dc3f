import { join } from 'node:path';
import { committed, folderBytes, type System, type SystemOptions, startSystem } from '../kit/system.ts';
import type { Subject } from './subject.ts';
import { waitFor } from './wait-for.ts';

/** Starts the single process. Spans count as stored when they are committed. */
export async function startSignaldb(options: SystemOptions = {}): Promise<Subject> {
  return subjectOf(await startSystem(options), options.checkout ?? 'SignalDB');
}

function subjectOf(system: System, name: string): Subject {
  return {
    ...system,
    name,
    async stored(spans) {
      await waitFor(`the commit of ${spans} spans`, async () => (await committed(system, 'traces')).rows >= spans);
      return folderBytes(join(system.dir, 'warehouse'));
    },
    restart: async () => subjectOf(await system.restart(), name),
  };
}
