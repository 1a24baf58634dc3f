import { connectionFailure, type FlightClients } from '@signaldb/cluster';
import type { FlightClient } from '@signaldb/flight';
import {
  type Action,
  barrier,
  type ClusterState,
  callAction,
  headVersion,
  hotFiles,
  type LogBehind,
  type LogEnd,
  type LogEntry,
  type ServiceEntry,
  tenantHeader,
  type Versions,
} from '@signaldb/protocol';
import { nsPerMs, type TimeRange } from '@signaldb/query-kit/time';
import { createBackoff, orAfter, succeeds } from '@signaldb/runtime/async';
import type { SetAsideSummary } from '@signaldb/tables/set-aside';
import type { Gap } from './gap.ts';
import type { CommittedGeneration, HotFile, RecentBatch } from './hot-file.ts';
import { RecentFailures } from './recent-failures.ts';
import type { RepeatedWrites } from './repeated-writes.ts';
import { setAsideGaps } from './set-aside-gaps.ts';

/** The rows that writers have beyond the tables' snapshots, and the gaps: what couldn't be found out. */
export interface Tail {
  readonly files: readonly (HotFile | RecentBatch)[];
  readonly generations?: readonly CommittedGeneration[] | undefined;
  readonly gaps: readonly Gap[];
  /** The metadata files of some tables, which were read after everything else. */
  readonly versions?: Versions['tables'] | undefined;
}

/** Which uncommitted rows a query needs. */
export interface TailRequest {
  readonly tenant: string;
  readonly tables: readonly string[];
  readonly times: TimeRange;
  /**
   * Another writer has committed a part of the listed hot files, so their writer should look at the tables' snapshots
   * again.
   */
  readonly areMarksStale?: boolean | undefined;
  /**
   * Whether rows of the signals' tables in a writer's memory are listed as batches. Otherwise the writer cuts hot files
   * of them first.
   */
  readonly batches?: boolean | undefined;
}

/** The cluster as the control plane describes it. */
export interface KnownState {
  readonly state: ClusterState;
  /**
   * Whether the state was read from the control plane after the query began. Otherwise it is the last one that was
   * received.
   */
  readonly isCurrent: boolean;
}

/** The last state that was received, which is usually the current one. */
export interface WatchedState {
  readonly state: ClusterState;
  /** Returns the tables' versions if the control plane says that the state is still current. Never rejects. */
  confirm(request: TailRequest): Promise<Versions['tables'] | undefined>;
}

export interface AskOptions {
  readonly watchedState?: () => WatchedState | undefined;
  readonly currentState: () => Promise<KnownState>;
  readonly clients: Pick<FlightClients, 'get'>;
  readonly barrierTimeoutMs: number;
  readonly hotFilesTimeoutMs: number;
  /** How long queries wait for a WAL that moves to another writer, counted from its first failure. */
  readonly logMoveWaitMsMax: number;
  /** Acceptors that didn't answer. */
  readonly silentAcceptors: Pick<RecentFailures, 'has' | 'add' | 'delete'>;
  /** WALs whose writer couldn't say which rows it has. */
  readonly movingLogs: RecentFailures;
  /** Absent if writes that two writers have received may count twice. */
  readonly repeats?: RepeatedWrites;
  /** Looks in the object store for rows that were set aside, if not every writer has answered. */
  readonly findSetAside: (tenant: string) => Promise<readonly SetAsideSummary[]>;
}

/** How long a query waits for a writer that it can do without. */
const spareWriterMsMax = 500;

/** A round that takes longer may be waiting for a service that the current state no longer has. */
const unconfirmedMsMax = 100;

/** Among the ids of `movingLogs`: the wait for the control plane. */
const controlPlaneKey = 'control plane';

/**
 * The read barrier: asks the acceptor of each WAL for its last acknowledged row, and then the writer for the files up
 * to that row. An acceptor that doesn't answer isn't needed if its WAL is in sync, because the writer has received
 * everything that was acknowledged. If a WAL is moving to another writer, or is behind while its acceptor is being
 * replaced, this waits for it. Whatever can't be found out becomes a gap in the result, not an error.
 */
export async function askLogs(options: AskOptions, request: TailRequest): Promise<Tail> {
  const { movingLogs, logMoveWaitMsMax } = options;
  const backoff = createBackoff({ firstMs: 25, maxMs: 250 });
  // A WAL may be late in one table only. Queries of other tables then keep removing it from `movingLogs`.
  const ownFailures = new RecentFailures(Infinity);
  const isOverdue = (key: string) => Math.max(movingLogs.ageMs(key), ownFailures.ageMs(key)) >= logMoveWaitMsMax;
  for (let watched = options.watchedState?.(); ; watched = undefined) {
    // Each round asks for all WALs. If two of them have brought the same rows, these are listed with one WAL, and which
    // one may change between rounds.
    const { known, asked } = watched
      ? await askThenConfirm(options, request, watched)
      : await askBy(options, request, await options.currentState());
    for (const logId of asked.answered) movingLogs.delete(logId);
    for (const logId of asked.moving) movingLogs.add(logId);
    // A service that was replaced while the control plane restarts is found again when that is back.
    const needsState = !known.isCurrent && asked.gaps.length > 0;
    if (needsState) movingLogs.add(controlPlaneKey);
    else if (known.isCurrent) movingLogs.delete(controlPlaneKey);
    const replaced = noteMissingAcceptors(movingLogs, known.state, asked, request);
    const awaited = [...asked.moving, ...replaced, ...(needsState ? [controlPlaneKey] : [])];
    for (const key of awaited) ownFailures.add(key);
    if (awaited.every(isOverdue)) return withSetAside(options, request, asked);
    await backoff.wait();
  }
}

interface FinishedRound {
  readonly known: KnownState;
  readonly asked: Asked;
}

async function askBy(options: AskOptions, request: TailRequest, known: KnownState): Promise<FinishedRound> {
  return { known, asked: known.state.revision === 0 ? withoutState : await new Round(options, request, known).ask() };
}

/**
 * Asks by the watched state first and the control plane second, so that the same call can return the tables' versions.
 * Revisions only rise: a state that is still current was current when the round began. Without that confirmation, the
 * round is discarded.
 */
async function askThenConfirm(
  options: AskOptions,
  request: TailRequest,
  { state, confirm }: WatchedState,
): Promise<FinishedRound> {
  // An acceptor that is silent at an outdated address must still be asked at its new one.
  const silent: string[] = [];
  const silentAcceptors: AskOptions['silentAcceptors'] = {
    has: (id) => options.silentAcceptors.has(id),
    delete: (id) => options.silentAcceptors.delete(id),
    add: (id) => void silent.push(id),
  };
  const known = { state, isCurrent: true };
  const round = new Round({ ...options, silentAcceptors }, request, known).ask();
  const isPrompt = await orAfter(succeeds(round), unconfirmedMsMax);
  const versions = isPrompt ? await confirm(request) : undefined;
  const current = versions ? known : await options.currentState();
  if (!current.isCurrent || current.state.revision !== state.revision) return askBy(options, request, current);
  const asked = { ...(await round), versions };
  for (const id of silent) options.silentAcceptors.add(id);
  return { known, asked };
}

/**
 * Notes the WALs that are behind in the request's tables while their acceptor doesn't respond, and returns their keys
 * in `failures`. The acceptor may be starting again, or a holder may be about to recover the WAL.
 */
function noteMissingAcceptors(
  failures: RecentFailures,
  { logs }: ClusterState,
  { gaps }: Asked,
  { tenant, tables }: TailRequest,
): string[] {
  const keys: string[] = [];
  for (const { logId } of logs) {
    const key = `acceptor of ${logId}`;
    const behind = gaps.find((gap) => gap.behind && gap.log?.logId === logId)?.behind;
    if (behind === undefined) failures.delete(key);
    else if (behind.tables?.some((each) => each.tenant === tenant && tables.includes(each.table)) ?? true) {
      failures.add(key);
      keys.push(key);
    }
  }
  return keys;
}

/**
 * Adds the rows that were set aside: as the writers report them, or from the object store if some writers didn't
 * answer.
 */
async function withSetAside({ findSetAside }: AskOptions, { tenant }: TailRequest, asked: Asked): Promise<Tail> {
  const { files, generations, gaps, answered, versions, setAside: told } = asked;
  const isWhole = answered.length > 0 && gaps.length === 0 && !asked.lacksWriters;
  const setAside = await setAsideGaps({ tenant, told, find: isWhole ? undefined : findSetAside });
  // Rows that the object store no longer lists as set aside may have been committed after the versions were read.
  return { files, generations, gaps: [...gaps, ...setAside], ...(isWhole && versions && { versions }) };
}

interface Asked extends Tail {
  readonly setAside: readonly SetAsideSummary[];
  /** WALs that their writer receives. */
  readonly answered: readonly string[];
  /** The other WALs. */
  readonly moving: readonly string[];
  /** Whether a writer that the query doesn't need has failed. Its WALs are in neither list. */
  readonly lacksWriters?: boolean;
}

/** Until the control plane has sent the cluster's state, no acceptor or writer is known that could be asked. */
const withoutState: Asked = {
  files: [],
  gaps: [{ reason: 'the cluster’s state is not known yet' }],
  setAside: [],
  answered: [],
  moving: [],
};

interface WriterAnswer extends Tail {
  /** WALs that the writer doesn't receive yet, or no longer. */
  readonly moved: readonly string[];
  readonly setAside: readonly SetAsideSummary[];
}

/**
 * Up to where a query needs a WAL: as its acceptor said, or, with `isOnRecord`, everything that its writer has
 * received.
 */
interface KnownEnd extends LogEnd {
  readonly isOnRecord: boolean;
}

/** Asks all acceptors and writers once, based on one state of the cluster. */
class Round {
  readonly #options: AskOptions;
  readonly #request: TailRequest;
  readonly #known: KnownState;
  readonly #gaps: Gap[] = [];
  readonly #leftOut = new Set<string>();
  /** By WAL, the writers that were asked. */
  readonly #writers = new Map<string, FlightClient>();
  /** Set if there are several writers. */
  #repeats: RepeatedWrites | undefined;

  constructor(options: AskOptions, request: TailRequest, known: KnownState) {
    this.#options = options;
    this.#request = request;
    this.#known = known;
  }

  async ask(): Promise<Asked> {
    const acceptors = acceptorsOf(this.#known.state);
    const ends = (await Promise.all(acceptors.map((id) => this.#endsOf(id)))).flat();
    const wanted = ends.filter(({ lsn, isOnRecord }) => lsn > 0 || isOnRecord);
    if (wanted.some(({ writerId }) => writerId !== wanted[0]!.writerId)) this.#repeats = this.#options.repeats;
    const answers = await Promise.all(
      [...Map.groupBy(wanted, ({ writerId }) => writerId)].map(([writerId, logs]) =>
        logs.every((log) => this.#isAfterQuery(log))
          ? this.#askSpareWriter(writerId, logs)
          : this.#askWriter(writerId, logs),
      ),
    );
    const moved = new Set(answers.flatMap((answer) => answer.moved));
    const wantedIds = wanted.map(({ logId }) => logId).filter((logId) => !this.#leftOut.has(logId));
    const files = answers.flatMap((answer) => answer.files);
    if (this.#repeats && moved.size === 0) await this.#settleRepeats(this.#repeats, files);
    return {
      files,
      generations: answers.flatMap(({ generations = [] }) => generations),
      gaps: [...this.#gaps, ...answers.flatMap(({ gaps }) => gaps)],
      setAside: answers.flatMap(({ setAside }) => setAside),
      answered: wantedIds.filter((logId) => !moved.has(logId)),
      moving: wantedIds.filter((logId) => moved.has(logId)),
      lacksWriters: this.#leftOut.size > 0,
    };
  }

  async #settleRepeats(repeats: RepeatedWrites, files: Tail['files']): Promise<void> {
    const tables = [...new Set(files.map(({ table }) => table))];
    const writerOf = (logId: string) => this.#writers.get(logId);
    await Promise.all(
      tables.map((table) => repeats.settle(this.#request.tenant, table, writerOf, this.#options.hotFilesTimeoutMs)),
    );
  }

  async #endsOf(acceptorId: string): Promise<KnownEnd[]> {
    const { state, isCurrent } = this.#known;
    const { barrierTimeoutMs, silentAcceptors } = this.#options;
    const { tenant } = this.#request;
    const entry = state.services.find(({ serviceId }) => serviceId === acceptorId);
    const logs = state.logs.filter((log) => log.acceptorId === acceptorId && !log.drained);
    const isSilent = !entry?.healthy || silentAcceptors.has(acceptorId);
    if (isSilent && isCurrent && logs.every(({ behind }) => !concernsTenant(behind, tenant)))
      return logs.flatMap((log) => this.#onRecord(log, 'it does not answer'));
    try {
      const client = this.#clientOf(entry, `acceptor ${acceptorId}`);
      const isLocal = client.location.startsWith('inproc:');
      const call = { timeoutMs: barrierTimeoutMs, ...(!isLocal && { metadata: { [tenantHeader]: tenant } }) };
      const ends = await callAction(client, byReference(client, barrier), {}, call);
      silentAcceptors.delete(acceptorId);
      // An acceptor lists no WAL if another one has taken over its own.
      const isOutdated =
        ends.some(({ revision = 0 }) => revision > state.revision) || (ends.length === 0 && logs.length > 0);
      // Then this querier alone can't reach the control plane, and an acceptor may have joined that it doesn't know.
      if (!isCurrent && isOutdated)
        this.#gaps.push({
          reason: 'this querier can’t reach the control plane, and the cluster has changed since then',
        });
      // An acceptor that takes over the WAL of a lost one doesn't list it until it has read the copy.
      const unnamed = logs.filter(({ logId }) => !ends.some((end) => end.logId === logId));
      return [
        ...ends.map((end) => ({ ...end, isOnRecord: false })),
        ...unnamed.flatMap((log) => this.#onRecord(log, 'it has not begun to recover it from a copy')),
      ];
    } catch (error) {
      silentAcceptors.add(acceptorId);
      const reason = messageOf(error);
      if (!isCurrent) this.#gaps.push({ reason: `acceptor ${acceptorId} can’t be asked: ${reason}` });
      return logs.flatMap((log) => this.#onRecord(log, reason));
    }
  }

  /** What the control plane knows about a WAL whose acceptor doesn't answer. */
  #onRecord({ logId, acceptorId, writerId, epoch, behind, writerHasRows }: LogEntry, why: string): KnownEnd[] {
    if (behind !== null)
      this.#gaps.push({ reason: lostRows(logId, acceptorId, behind, why), log: { logId, lsn: unknownLsn }, behind });
    return !writerHasRows ? [] : [{ logId, epoch, lsn: 0, writerId, isOnRecord: true }];
  }

  /** Whether all uncommitted rows of a WAL are later than the query's times. The margin is for rounded times. */
  #isAfterQuery({ earliestMs }: KnownEnd): boolean {
    const { max } = this.#request.times;
    return earliestMs !== undefined && max !== undefined && max < BigInt(earliestMs - 2) * nsPerMs;
  }

  /**
   * Asks a writer that has no uncommitted rows for the query. Its response only saves requests to the object store, for
   * committed samples and for rows that were set aside. So it isn't awaited for long, and its failure is no gap.
   */
  async #askSpareWriter(writerId: string, logs: readonly KnownEnd[]): Promise<WriterAnswer> {
    const isHealthy = this.#known.state.services.some(({ serviceId, healthy }) => serviceId === writerId && healthy);
    const answer = isHealthy ? await this.#askWriter(writerId, logs, spareWriterMsMax) : undefined;
    if (answer?.gaps.length === 0) return answer;
    for (const { logId } of logs) this.#leftOut.add(logId);
    return { files: [], gaps: [], moved: [], setAside: [] };
  }

  async #askWriter(writerId: string, logs: readonly KnownEnd[], msMax = Infinity): Promise<WriterAnswer> {
    const { tenant, tables, times, areMarksStale, batches } = this.#request;
    const lsnOf = ({ lsn, isOnRecord }: KnownEnd) => (isOnRecord ? unknownLsn : lsn);
    const none = (reason: string): WriterAnswer => ({
      files: [],
      gaps: logs.map((log) => ({ reason: `log ${log.logId}: ${reason}`, log: { logId: log.logId, lsn: lsnOf(log) } })),
      moved: logs.map(({ logId }) => logId),
      setAside: [],
    });
    if (writerId === '') return none('no writer has it');
    const entry = this.#known.state.services.find(({ serviceId }) => serviceId === writerId);
    try {
      const request = {
        tenant,
        tables,
        logs: Object.fromEntries(logs.map(({ logId, epoch, lsn }) => [logId, { epoch, lsn }])),
        minTime: times.min,
        maxTime: times.max,
        staleMarks: areMarksStale,
        batches,
        headVersion: batches ? headVersion : undefined,
        writesAfter: this.#repeats?.cursors(tenant, tables, writerId),
      };
      const client = this.#clientOf(entry, `writer ${writerId}`);
      for (const { logId } of logs) this.#writers.set(logId, client);
      const [answer] = await callAction(client, byReference(client, hotFiles), request, {
        timeoutMs: Math.min(this.#options.hotFilesTimeoutMs, msMax),
      });
      if (answer === undefined) return none(`writer ${writerId} answered nothing`);
      const { missing, setAside, writes = [] } = answer;
      for (const ofTable of writes) this.#repeats?.add(tenant, writerId, ofTable);
      const asked = new Map(logs.map((log) => [log.logId, log]));
      return {
        files: [...answer.files, ...answer.batches]
          .filter((file) => file.tenant === tenant && asked.get(file.logId)?.epoch === file.epoch)
          .map((file) => ({ ...file, times: { min: file.minTime, max: file.maxTime }, location: client.location })),
        generations: answer.generations.map((generation) => ({ ...generation, location: client.location })),
        gaps: missing.map(({ logId, reason }) => {
          const log = asked.get(logId);
          return {
            reason: `log ${logId}: writer ${writerId}: ${reason}`,
            log: { logId, lsn: log ? lsnOf(log) : unknownLsn },
          };
        }),
        moved: missing.flatMap(({ logId, moved }) => (moved ? [logId] : [])),
        setAside: setAside.map(({ tableUuid, uncertain: isUncertain, ...rows }) => ({
          ...rows,
          tableUuid,
          isUncertain,
        })),
      };
    } catch (error) {
      return none(`writer ${writerId} can’t be asked: ${messageOf(error)}`);
    }
  }

  #clientOf(entry: ServiceEntry | undefined, name: string): FlightClient {
    if (entry === undefined || entry.location === '') throw new Error(`${name} is not registered`);
    return this.#options.clients.get(entry.location);
  }
}

/** Within one process, the request needn't be encoded and checked. */
function byReference<Request, Result>({ location }: FlightClient, action: Action<Request, Result>) {
  const { refer } = action.request;
  return refer && location.startsWith('inproc:')
    ? { ...action, request: { ...action.request, encode: refer } }
    : action;
}

/** For a WAL whose end isn't known. No table's watermark reaches this LSN. */
const unknownLsn = Number.MAX_SAFE_INTEGER;

/** Acceptors that may have rows: the registered ones, and those of WALs that may not be committed completely. */
function acceptorsOf(state: ClusterState): string[] {
  const registered = state.services.filter(({ role }) => role === 'acceptor').map(({ serviceId }) => serviceId);
  const ofLogs = state.logs.filter(({ drained }) => !drained).map(({ acceptorId }) => acceptorId);
  return [...new Set([...registered, ...ofLogs])];
}

/**
 * Whether the acceptor's disk alone may have rows of any of a tenant's tables. Tables aren't compared by name, because
 * they can be renamed.
 */
function concernsTenant(behind: LogBehind | null, tenant: string): boolean {
  return behind !== null && (behind.tables === undefined || behind.tables.some((table) => table.tenant === tenant));
}

function lostRows(logId: string, acceptorId: string, { rows }: LogBehind, why: string): string {
  const count = rows === undefined ? 'acknowledged rows' : `up to ${rows} acknowledged rows`;
  return `acceptor ${acceptorId} can’t be asked (${why}), and its disk alone may hold ${count} of write-ahead log ${logId}: start it again, or give the log up with "signaldb logs give-up ${logId}"`;
}

function messageOf(error: unknown): string {
  return connectionFailure(error) ?? (error instanceof Error ? error.message : String(error));
}
