// The programs that `ingest` and `query` measure beside SignalDB. To add one, write its `Subject` and list it here.
import { programAt } from '../program.ts';
import { startSignaldb } from './signaldb.ts';
import type { StartSubject, Subject } from './subject.ts';
import { startTempo } from './tempo.ts';

const peers = {
  tempo: startTempo,
  checkout: (checkout) => startSignaldb({ checkout }),
} satisfies Record<string, (program: string) => Promise<Subject>>;

type PeerName = keyof typeof peers;

const names = Object.keys(peers) as PeerName[];

/** For `parseArgs`: each peer has a flag that takes the path of its program. */
export const peerFlags = Object.fromEntries(names.map((name) => [name, { type: 'string' }])) as Record<
  PeerName,
  { type: 'string' }
>;

/** The peers whose flags are set. @throws if a path isn't a program, so that no measurement is made in vain */
export function chosenPeers(flags: Partial<Record<PeerName, string | undefined>>): StartSubject[] {
  return names.flatMap((name) => {
    const path = flags[name];
    if (path === undefined) return [];
    const program = programAt(path);
    return [() => peers[name](program)];
  });
}
