// Gives each request with log records or deltas its keys. It gets those of an earlier request only if that had the same
// sender and bytes, and its response may be lost: services/acceptor/docs/retries.md.
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Membership } from '@signaldb/cluster';
import { type AppendResult, hasDeltas } from '@signaldb/otlp-rows';
import {
  type ActionHandler,
  actionHandler,
  claimRetry,
  inferredId,
  type ResponseReport,
  type SavedResponses,
  savedResponses,
  watchResponses,
} from '@signaldb/protocol';
import { type Logger, replaceFile } from '@signaldb/runtime';
import { Backlog, everyTick, hasLeftBefore } from '@signaldb/runtime/async';
import { Cache } from '@signaldb/runtime/cache';
import { Refusal } from '../refusal.ts';
import type { SignalIntake } from '../stages/intake.ts';
import type { OtlpRequest } from '../stages/write.ts';
import { otlpKind } from '../wal/log-record.ts';
import { requestIdentity } from '../wal/request-identity.ts';
import { OtherResponses, type OtherResponsesOptions } from './other-responses.ts';
import { idInPeriod, Responses } from './responses.ts';

export interface RetriesOptions extends Omit<OtherResponsesOptions, 'wokeMs'> {
  readonly membership: Pick<Membership, 'state' | 'serviceId' | 'onChange'>;
  readonly dataDir: string;
  readonly repeatMsMax: number;
  readonly logger: Logger;
}

export interface Retries {
  /** Returns an intake that adds the keys to the requests that need them. */
  around(intake: SignalIntake): SignalIntake;
  /** For the other acceptors. */
  readonly actions: readonly ActionHandler[];
  /** Tells the other acceptors and the next process that no more writes arrive. */
  finish(): void;
  close(): Promise<void>;
}

/** The report that another acceptor was sent last, and the one that it has confirmed. */
interface Watcher {
  sent?: ResponseReport;
  known?: ResponseReport | undefined;
}

const periodMs = 1000;
const warnIntervalMs = 60_000;
/** A WAL record has room for this many inferred ids. The newest periods count. */
const inferredMax = 24;
const jsonDeltas = /"aggregation_?temporality"\s*:\s*"?(1|AGGREGATION_TEMPORALITY_DELTA)\b/i;

/** Spans and other samples carry their own identity, so equal requests of them are always retries. */
function hasEvents({ signal, encoding, body }: OtlpRequest): boolean {
  if (signal !== 'metrics') return signal === 'logs';
  if (encoding === 'json')
    return jsonDeltas.test(Buffer.from(body.buffer, body.byteOffset, body.length).toString('latin1'));
  try {
    return hasDeltas(body);
  } catch {
    return false; // The decoder reports what is wrong.
  }
}

function nameOf({ tenant, origin, protocol, signal, encoding, body }: OtlpRequest): string {
  const identity = requestIdentity(otlpKind(signal, encoding), body);
  return hash('sha256', `${tenant} ${protocol} ${identity} ${origin}`, 'base64url').slice(0, 22);
}

/** Whether a rejection has left nothing in a WAL. Metrics may have been relayed before. */
const isUnstored = ({ httpStatus, reason }: Refusal, { signal }: OtlpRequest): boolean =>
  signal === 'logs' && (httpStatus === 429 || reason === 'starting' || reason === 'closing');

async function readSaved(path: string, logger: Logger): Promise<SavedResponses | undefined> {
  try {
    return savedResponses.parse(await readFile(path));
  } catch (err) {
    if ((err as NodeJS.ErrnoException).code !== 'ENOENT')
      logger.warn({ err, path }, 'cannot read which responses may be lost, so some retries may be stored twice');
    return undefined;
  }
}

/** Reads the reports from before a restart, and saves the first one of this process. */
export async function openRetries(options: RetriesOptions): Promise<Retries> {
  const { membership, repeatMsMax, now, logger } = options;
  const path = join(options.dataDir, 'responses-1.json');
  const saved = await readSaved(path, logger);
  const own = new Responses({ saved: saved?.own, repeatMsMax, now });
  const backlog = new Backlog();
  const others = new OtherResponses({ ...options, wokeMs: () => backlog.wokeMs() }, saved?.others ?? []);
  const watchers = new Cache<Watcher>({ entriesMax: 1000 });
  /** By name and period, how many equal requests were taken for retries of the period's writes. */
  const inferred = new Cache<number>({ entriesMax: 50_000 });
  let written: { readonly report: ResponseReport; readonly revision: number } | undefined;
  let saving: Promise<void> | undefined;
  let warnedMs = -Infinity;

  async function save(): Promise<void> {
    const [report, revision] = [own.report, others.revision];
    if (report === written?.report && revision === written.revision) return;
    try {
      await replaceFile(path, savedResponses.encode({ own: report, others: others.saved }));
      written = { report, revision };
    } catch (err) {
      logger.debug({ err, path }, 'cannot save which responses may be lost, will keep trying');
    }
  }

  function tick(): void {
    own.expire();
    others.update();
    const readers = others.services.filter(({ healthy }) => healthy);
    const known = [written?.report, ...readers.map(({ serviceId }) => watchers.peek(serviceId)?.known)];
    if (known.every((report) => report?.periods.includes(own.nextPeriod))) own.advance();
    own.changes.wake(); // Watchers get a sign of life.
    saving ??= save().finally(() => (saving = undefined));
  }

  /** The n-th equal request may be a retry of the n-th equal write in each period whose responses are unknown. */
  function inferIds(name: string): string[] {
    const ended = [...own.ended, ...others.ended];
    const endOf = ({ untilMs }: { untilMs: number }): number => untilMs || Number.MAX_SAFE_INTEGER;
    const periods = new Set(ended.sort((a, b) => endOf(b) - endOf(a)).flatMap(({ periods }) => periods));
    return [...periods].slice(0, inferredMax).map((period) => {
      const key = `${name} ${period}`;
      return inferredId(idInPeriod(period, inferred.set(key, (inferred.get(key) ?? 0) + 1)));
    });
  }

  /**
   * Rejects a request whose client gave up before it was read: its retry may be stored already, as a new write.
   * @param left resolves when the client has closed the connection
   */
  async function rejectIfAbandoned(left: Promise<void>, { tenant, signal }: OtlpRequest): Promise<void> {
    if (!(await hasLeftBefore(left))) return;
    if (performance.now() - warnedMs > warnIntervalMs) {
      warnedMs = performance.now();
      logger.warn(
        { tenant, signal },
        'the acceptor is overloaded or was frozen, so it discards writes whose clients have disconnected',
      );
    }
    throw new Refusal('busy', 'the client has stopped waiting');
  }

  async function write(intake: SignalIntake, request: OtlpRequest): Promise<AppendResult> {
    const left = Promise.withResolvers<void>();
    request.onResponseLost!(left.resolve);
    if (backlog.isBehind) await rejectIfAbandoned(left.promise, request);
    const name = nameOf(request);
    const earlier = own.takeLost(name) ?? (await others.takeLost(name));
    const attempt = earlier ? own.resume(earlier) : own.begin(name, inferIds(name));
    const { keys } = attempt;
    void left.promise.then(attempt.markLost);
    try {
      const aliases = request.routerWriteId ? [...keys.aliases, request.routerWriteId] : keys.aliases;
      return await intake.otlp({ ...request, keys: { ...keys, aliases } });
    } catch (error) {
      const isNew = !earlier && keys.aliases.length === 0;
      if (!(error instanceof Refusal) || (error.again && !(isNew && isUnstored(error, request)))) attempt.markLost();
      throw error;
    } finally {
      attempt.end();
    }
  }

  await save();
  const ticks = everyTick(periodMs, tick);
  const stopWatching = membership.onChange(() => others.update());
  return {
    around: (intake) => ({
      ...intake,
      otlp: (request) => (request.onResponseLost && hasEvents(request) ? write(intake, request) : intake.otlp(request)),
    }),
    actions: [
      actionHandler(watchResponses, async ({ serviceId, known }) => {
        const watcher = watchers.memo(serviceId, (): Watcher => ({}));
        watcher.known = watcher.sent?.version === known ? watcher.sent : undefined;
        if (own.report.version === known) await own.changes.next;
        if (own.report.version === known) return undefined;
        watcher.sent = own.report;
        return watcher.sent;
      }),
      actionHandler(claimRetry, async ({ name }) => own.takeLost(name)),
    ],
    finish: () => own.finish(),
    async close() {
      ticks.close();
      backlog.close();
      stopWatching();
      others.close();
      own.finish();
      await saving;
      await save();
    },
  };
}
