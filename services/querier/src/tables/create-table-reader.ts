import type { ManifestReader } from '@signaldb/iceberg';
import { orAfter, succeeds } from '@signaldb/runtime/async';
import { SetAsideFiles } from '@signaldb/tables/set-aside';
import { askLogs, type TailRequest } from '../barrier/ask-logs.ts';
import type { Peers } from '../barrier/peers.ts';
import { RecentFailures } from '../barrier/recent-failures.ts';
import { RepeatedWrites } from '../barrier/repeated-writes.ts';
import { SharedBarrier } from '../barrier/shared-barrier.ts';
import type { QuerierConfig } from '../config.ts';
import { PlannedFiles } from './planned-files.ts';
import { TableReader, type TableReaderOptions } from './table-reader.ts';

/** What a table reader needs. */
export interface TableReaderDeps
  extends Pick<TableReaderOptions, 'catalog' | 'store' | 'access' | 'onTable' | 'onFilesGone'> {
  readonly config: Pick<QuerierConfig, 'barrierTimeoutMs' | 'hotFilesTimeoutMs' | 'logMoveWaitMsMax'>;
  /** The acceptors and writers. */
  readonly peers: Pick<Peers, 'currentState' | 'get'> & Partial<Pick<Peers, 'copies' | 'watchedState'>>;
  readonly manifests: ManifestReader;
  /** Called after each barrier with its duration and the number of WALs and services that didn't answer. */
  readonly onBarrier?: (seconds: number, gaps: number) => void;
}

/** How long an acceptor that didn't answer isn't asked again, if its WAL is in sync. */
const silentMs = 3000;

/**
 * The shortest time between two listings of the object store while no writer can report the rows that were set aside.
 */
const setAsideMsMax = 1000;

/** How long a round of questions to all services takes at most, besides the time limits for their answers. */
const roundMsMax = 2000;

/** Creates a table reader. Its queries share read barriers. */
export function createTableReader(deps: TableReaderDeps): TableReader {
  const { store, peers, onBarrier } = deps;
  const { barrierTimeoutMs, hotFilesTimeoutMs, logMoveWaitMsMax } = deps.config;
  const setAside = new SetAsideFiles(store);
  const findSetAside = async (tenant: string) => {
    const listing = setAside.refreshAfter(setAsideMsMax).then(() => true);
    const isFailing =
      store.health && !(await orAfter(succeeds(store.health.unlessFailing(listing)), hotFilesTimeoutMs));
    if (isFailing && (await peers.copies?.hasSetAside()) === false) return [];
    const isListed = await orAfter(listing, hotFilesTimeoutMs);
    if (!isListed) throw new Error('the object store does not answer');
    return setAside.missingFor(tenant);
  };
  const options = {
    currentState: () => peers.currentState(),
    watchedState: () => peers.watchedState?.(),
    clients: peers,
    barrierTimeoutMs,
    hotFilesTimeoutMs,
    logMoveWaitMsMax,
    silentAcceptors: new RecentFailures(silentMs),
    // Failures in successive rounds have to belong to one series. Otherwise, queries would wait forever.
    movingLogs: new RecentFailures(Math.max(2 * logMoveWaitMsMax, barrierTimeoutMs + hotFilesTimeoutMs + roundMsMax)),
    repeats: new RepeatedWrites(),
    findSetAside,
  };
  const ask = async (request: TailRequest) => {
    const began = performance.now();
    const tail = await askLogs(options, request);
    onBarrier?.((performance.now() - began) / 1000, tail.gaps.length);
    return tail;
  };
  return new TableReader({
    ...deps,
    reader: deps.manifests,
    planned: new PlannedFiles(),
    logMoveWaitMsMax,
    barrier: new SharedBarrier(ask),
  });
}
