// Applies the operators' drop rules before the limits, the decoder and the WAL: services/flowctl/docs/drop-rules-format.md.
import { dropMatcherOf } from '@signaldb/access';
import type { Membership } from '@signaldb/cluster';
import { type AppendResult, countInvalidItems, dropRows, type RowFilter } from '@signaldb/otlp-rows';
import {
  type ActionHandler,
  actionHandler,
  type DocumentStore,
  type DropRule,
  dropRuleKind,
  dropRulesIn,
  isDropping,
  syncDropRules,
} from '@signaldb/protocol';
import type { Logger, Metrics } from '@signaldb/runtime';
import { orAfter, Semaphore } from '@signaldb/runtime/async';
import { attemptName, ruleIdsIn } from './limits/attempt-name.ts';
import type { LimitedRequest } from './limits/tenant-limits.ts';

export interface DropRulesOptions {
  readonly documents: Pick<DocumentStore, 'list'>;
  readonly membership: Pick<Membership, 'onChange' | 'registered' | 'clock'>;
  /** The `attemptName` of a request's earlier attempt at any acceptor, if a limit has decided on it. */
  attemptOf(tenant: string, identity: string): string | undefined;
  /** For how long limits remember that. */
  readonly repeatMsMax: number;
  readonly metrics: Metrics;
  readonly logger: Logger;
}

/** The rows that were dropped from a request. */
export interface Drop {
  readonly rows: number;
  /** Counts them. Call it unless the request is rejected or repeated. */
  count(): void;
}

/** The parts of a write that a drop changes. */
interface Write extends LimitedRequest {
  readonly bytes: number;
  readonly drop?: Drop;
  identity(result: AppendResult): string;
  check(result: AppendResult): AppendResult['rejected'];
}

/** The rules as they were last read. While the control plane is unavailable, they apply until they expire. */
export interface DropRules {
  /** False if `apply` would do nothing. */
  readonly hasAny: boolean;
  /** Returns the write without the dropped rows. It keeps its key, so a retry is recognized under any rules. */
  apply<T extends Write>(write: T): T;
  /** Reads the rules. It waits for a limited time, and never rejects. */
  load(): Promise<void>;
  readonly action: ActionHandler;
  close(): void;
}

/** The cluster's state also changes for other reasons, so the rules are read at most this often. */
const readIntervalMs = 2000;

/** Follows the rules in the control plane. */
export function openDropRules(options: DropRulesOptions): DropRules {
  const { documents, membership, repeatMsMax, metrics, logger } = options;
  const counter = metrics.counter({
    name: 'signaldb_acceptor_dropped_rows_total',
    help: 'Lines, spans and samples that drop rules have discarded',
    labels: ['tenant', 'signal'],
  });
  const reading = new Semaphore();
  let byTenant = new Map<string, (DropRule & RowFilter)[]>();
  let rowsByRule = new Map<string, number>();
  const startedAtMs = performance.now();
  let timer: NodeJS.Timeout | undefined;
  let isClosed = false;

  const appliesToRetries = ({ endsAtMs }: DropRule): boolean => membership.clock.now() < endsAtMs + repeatMsMax;

  const read = (): Promise<DropRule[]> =>
    reading.run(async () => {
      const rules = dropRulesIn(await documents.list({ kind: dropRuleKind }));
      const filters = rules
        .filter(appliesToRetries)
        .map((rule) => ({ ...rule, matches: dropMatcherOf(rule.selector) }))
        .sort((a, b) => b.percent - a.percent);
      byTenant = Map.groupBy(filters, ({ tenant }) => tenant);
      rowsByRule = new Map(rules.map(({ id }) => [id, rowsByRule.get(id) ?? 0]));
      self.hasAny = filters.length > 0;
      return rules;
    });

  function readSoon(): void {
    if (timer || isClosed) return;
    timer = setTimeout(() => {
      timer = undefined;
      if (membership.registered) read().catch(onFailure);
      else readSoon();
    }, readIntervalMs).unref();
  }

  function onFailure(err: unknown): void {
    logger.debug({ err }, 'cannot read the drop rules, will keep trying');
    readSoon();
  }

  function apply<T extends Write>(write: T): T {
    const { tenant, signal } = write;
    const recent = byTenant.get(tenant)?.filter((rule) => rule.signal === signal && appliesToRetries(rule));
    if (!recent?.length) return write;
    const identity = write.bodyIdentity();
    // Writers recognize a retry only if limits reject the same series as in the first attempt, so it needs the same rules.
    const earlier = options.attemptOf(tenant, identity);
    const rules = recent.filter((rule) =>
      earlier ? ruleIdsIn(earlier).includes(rule.id) : isDropping(rule, membership.clock.now()),
    );
    const filtered = rules.length > 0 ? dropRows(write, rules) : undefined;
    if (!filtered) return write;
    const usedIds = rules.filter((_, i) => filtered.counts[i]! > 0).map(({ id }) => id);
    const rows = filtered.counts.reduce((sum, each) => sum + each);
    const count = (): void => {
      counter.inc({ tenant, signal }, rows);
      for (const [i, { id }] of rules.entries()) rowsByRule.set(id, (rowsByRule.get(id) ?? 0) + filtered.counts[i]!);
    };
    const { payload, keptShare } = filtered;
    // The key of remote write has the number of valid rows in the whole request.
    const invalid = write.encoding === 'protobuf' ? 0 : countInvalidItems(write.payload, write.encoding);
    const asSent = (result: AppendResult): AppendResult => {
      const droppedInvalid = invalid > 0 ? invalid - (result.rejected?.count ?? 0) : 0;
      return { ...result, rows: result.rows + rows - droppedInvalid };
    };
    return {
      ...write,
      payload,
      bytes: Math.round(write.bytes * keptShare),
      drop: { rows, count },
      identity: (result) => write.identity(asSent(result)),
      check: (result) => write.check(asSent(result)),
      bodyIdentity: () => attemptName(identity, usedIds),
    };
  }

  const stopWatching = membership.onChange(readSoon);
  const self = {
    hasAny: false,
    apply,
    async load(): Promise<void> {
      await orAfter(read().catch(onFailure), readIntervalMs);
    },
    action: actionHandler(syncDropRules, async ({ tenant }) => {
      const own = (await read()).filter((rule) => rule.tenant === tenant);
      const droppedRows = Object.fromEntries(own.map(({ id }) => [id, rowsByRule.get(id) ?? 0]));
      // Rules have their times by the control plane's clock.
      const countedSinceMs = Math.round((membership.clock.now() || Date.now()) - (performance.now() - startedAtMs));
      return { droppedRows, countedSinceMs };
    }),
    close(): void {
      isClosed = true;
      stopWatching();
      clearTimeout(timer);
    },
  };
  return self;
}
