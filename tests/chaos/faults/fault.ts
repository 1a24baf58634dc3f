import { type ServiceName, serviceNames } from '../../system/ports.ts';

/** A service, the single process (`signaldb`), or the object store. */
export type Target = ServiceName | 'runner' | 'signaldb' | 's3';

interface KindOfFault {
  readonly description: string;
  /** How often it occurs, relative to the others. */
  readonly weight: number;
  /** The services to which it can happen. */
  readonly targets: readonly Target[];
  /**
   * No other fault may happen at the same time, because there is one copy of the data or one service less until
   * everything has recovered.
   */
  readonly isAlwaysSingle?: boolean;
  /** How much longer SQL may need to answer than after other faults. */
  readonly moreOutageMs?: number;
  /** It needs a C compiler, because code within the process causes it (see shim/). */
  readonly needsShim?: boolean;
  /** It needs network namespaces (see network.ts). */
  readonly needsNetwork?: boolean;
}

const everything: readonly Target[] = [...serviceNames, 'runner', 'signaldb', 's3'];
const withData: readonly Target[] = ['flowctl', 'writer', 'acceptor', 'querier', 'signaldb'];
/** Services whose data exists elsewhere too, so that a folder may be lost or restored from an older copy. */
const expendable: readonly Target[] = ['acceptor', 'writer', 'querier'];

/** All faults. */
export const kindsOfFaults = {
  kill: { weight: 8, targets: everything, description: 'SIGKILL, and a start after a while' },
  freeze: { weight: 2, targets: everything, description: 'SIGSTOP, and SIGCONT after a while' },
  outage: {
    weight: 1,
    targets: everything,
    description: 'SIGKILL of all processes at once, and a start after a while',
  },
  cut: { weight: 3, targets: everything, description: 'every connection of the clients breaks, so answers get lost' },
  away: {
    weight: 0.5,
    targets: everything,
    isAlwaysSingle: true,
    description: 'SIGKILL, and a start after half a minute to two minutes; in runs of ten minutes or more',
  },
  replace: {
    weight: 2,
    targets: [...expendable, 'router'],
    isAlwaysSingle: true,
    description: 'SIGTERM for good, and a new process with an empty data directory',
  },
  lose: {
    weight: 2,
    targets: expendable,
    isAlwaysSingle: true,
    description: 'SIGKILL for good, its data directory deleted, and a new process with an empty one',
  },
  disks: {
    weight: 2,
    targets: ['acceptor'],
    isAlwaysSingle: true,
    // The lease of the acceptor, the recovery from a copy, and the start of a writer.
    moreOutageMs: 20_000,
    description:
      'SIGKILL of an acceptor and a writer at once and for good, their data directories deleted, and two new ones',
  },
  restore: {
    weight: 2,
    targets: expendable,
    isAlwaysSingle: true,
    description: 'the data directory is set back to a copy that is some seconds old',
  },
  power: {
    weight: 3,
    targets: withData,
    needsShim: true,
    description: 'power loss: SIGKILL, and everything written and not synced is gone',
  },
  clock: {
    weight: 1,
    targets: everything,
    isAlwaysSingle: true,
    needsShim: true,
    description: 'the clock of all processes steps by up to two hours, and back after a while',
  },
  full: {
    weight: 1,
    targets: withData,
    isAlwaysSingle: true,
    needsShim: true,
    description: 'the disk of a process is full for a while',
  },
  flip: {
    weight: 1,
    targets: ['flowctl', 'acceptor', 'signaldb'],
    isAlwaysSingle: true,
    description: 'one bit flips in a journal or write-ahead log while the process is down',
  },
  isolate: {
    weight: 2,
    targets: [...serviceNames, 'runner', 's3'],
    needsNetwork: true,
    description: 'a process has no network for a while; its connections hang',
  },
  separate: {
    weight: 2,
    targets: [...serviceNames, 'runner'],
    needsNetwork: true,
    description: 'two processes can’t reach each other for a while; others reach both',
  },
} as const satisfies Record<string, KindOfFault>;

export type FaultKind = keyof typeof kindsOfFaults;
export const faultKinds = Object.keys(kindsOfFaults) as FaultKind[];

/** The properties of a kind of fault. */
export const traitsOf = (kind: FaultKind): KindOfFault => kindsOfFaults[kind];

/** One step of a plan. The process is chosen when the fault happens, because processes are started and stopped. */
export interface Fault {
  readonly kind: FaultKind;
  readonly target: Target;
  /** Chooses among the processes of the service, and other details of the fault. */
  readonly pick: number;
  /** The pause before it. */
  readonly afterMs: number;
  /** How long it lasts. */
  readonly awayMs: number;
  /** Whether the cluster has recovered before it, and can recover before the next fault. */
  readonly isSingle: boolean;
}
