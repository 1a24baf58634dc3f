// The groups of one tenant on this runner, and what they know about its groups on other runners.
import { type RuleGroupRecord, ruleGroupId, ruleLimits } from '@signaldb/protocol';
import {
  aliveEveryMs,
  decodeState,
  type GroupState,
  groupOf,
  type Interval,
  type Neighbours,
  neighboursIn,
  parseDefinition,
  type RuleGroup,
  type RuleStorage,
  sourcesOf,
  TenantWatermarks,
} from '@signaldb/rules';
import { succeeds } from '@signaldb/runtime/async';
import { type Claim, GroupRun, type TenantShare } from './group-run.ts';
import { Routing } from './routing.ts';
import type { RulesHost } from './rules-host.ts';
import { SqlSlots } from './sql-slots.ts';
import { WatermarkPoller } from './watermark-poller.ts';

/** Creates the storage of one evaluation. */
export type StorageFactory = (options: {
  readonly owner: string | undefined;
  readonly group: string;
  readonly sqlSlots: SqlSlots;
  readonly retryUntilMs: number;
  readonly signal: AbortSignal;
}) => RuleStorage;

type OwnedRules = Pick<RuleGroup, 'rules' | 'owner'> & { readonly intervalMs?: number };

/** A record, parsed as far as it was needed. */
interface StoredGroup {
  readonly record: RuleGroupRecord;
  rules?: OwnedRules | undefined;
  state?: GroupState | undefined;
}

/** Rules with a backlog may be waiting for those of another runner. */
const waitingEveryMs = 2000;
/** An outage that has ended longer ago doesn't concern a group that starts. */
const outageAgeMsMax = 60_000;
/** Runners confirm more often that they are alive. A shorter outage may be only the start of a further runner. */
const outageMsMin = 20_000;
/** After an outage shorter than `outageMsMin`, rules wait this long for other runners to report their backlogs. */
const shortOutageWaitMs = 10_000;

export class TenantRules {
  readonly runs = new Set<GroupRun>();
  readonly routing: Routing;
  readonly #tenant: string;
  readonly #rules: RulesHost;
  readonly #storage: StorageFactory;
  /** By owner, so that one team's slow rules don't delay another's. */
  readonly #sqlSlots = new Map<string | undefined, SqlSlots>();
  /** By `ruleGroupId`, as of the last refresh that has succeeded. */
  #stored = new Map<string, StoredGroup>();
  /** By owner. */
  readonly #indexes = new Map<string | undefined, Neighbours>();
  #refreshing: Promise<boolean> | undefined;
  #refreshedAtMs = -Infinity;
  #outage: Interval | undefined;
  #poller: WatermarkPoller | undefined;

  constructor(tenant: string, rules: RulesHost, storage: StorageFactory) {
    this.#tenant = tenant;
    this.#rules = rules;
    this.#storage = storage;
    this.routing = new Routing(tenant, rules);
  }

  /** Starts a group. @throws Error if this release can't read it */
  start(claim: Claim, closing: AbortSignal, onChange: () => void): GroupRun {
    const outage = this.#recentOutage(claim.outage);
    this.#outage = outage;
    this.#poller ??= this.#resumeWatermarks(outage);
    const poller = this.#poller;
    const share: TenantShare = {
      storage: (options) =>
        this.#storage({ ...options, group: ruleGroupId(claim.record), sqlSlots: this.#sqlSlotsOf(options.owner) }),
      seriesRoom: (own) => this.#seriesRoom(own),
      neighboursOf: (owner) => this.#neighboursOf(owner),
      routing: this.routing,
      poller,
      watermarksFor: (own) => (own === [...this.runs].find(hasCheckpoints) ? poller.watermarks.stored : undefined),
      reportsWaitFor: (signal) => this.#firstReaderOf(signal) === ruleGroupId(claim.record),
      refresh: () => this.#refresh(),
      onChange: () => {
        this.#indexes.clear();
        if (run.isFenced) onChange();
      },
    };
    const run: GroupRun = new GroupRun({ ...claim, outage }, share, this.#rules, closing);
    this.runs.add(run);
    this.#indexes.clear();
    void run.ended.then(() => {
      this.runs.delete(run);
      this.#indexes.clear();
      this.#refreshedAtMs = -Infinity;
    });
    return run;
  }

  /** The id of the most frequent group that reads a signal. All runners choose the same one. */
  #firstReaderOf(signal: string): string | undefined {
    const readers = [...this.#stored].filter(([, stored]) =>
      rulesOf(stored).rules.some((rule) => sourcesOf(rule).signals.includes(signal)),
    );
    readers.sort(([a, one], [b, other]) => rulesOf(one).intervalMs! - rulesOf(other).intervalMs! || (a < b ? -1 : 1));
    return readers[0]?.[0];
  }

  #sqlSlotsOf(owner: string | undefined): SqlSlots {
    const { config, clock } = this.#rules;
    return this.#sqlSlots.getOrInsertComputed(owner, () => new SqlSlots(config.queriesAtOnce, clock));
  }

  #seriesRoom(own: GroupRun): number {
    const { seriesMax } = this.#rules.config;
    const { owner } = own.evaluator.group;
    let [ofTenant, ofOwner] = [seriesMax, owner ? Math.ceil(seriesMax * ruleLimits.teamShare) : seriesMax];
    for (const { evaluator } of this.runs) {
      if (evaluator === own.evaluator) continue;
      ofTenant -= evaluator.seriesCount;
      if (evaluator.group.owner === owner) ofOwner -= evaluator.seriesCount;
    }
    return Math.min(ofTenant, ofOwner);
  }

  /** No rule waits for another team's rules, or else that team could delay its alerts. */
  #neighboursOf(owner: string | undefined): Neighbours {
    if (!this.#indexes.has(owner))
      this.#indexes.set(owner, neighboursIn([...this.#groups()].filter((group) => (group.owner ?? owner) === owner)));
    return this.#indexes.get(owner)!;
  }

  /** Another runner may have started first after an outage, so the outages that groups have stored count too. */
  #recentOutage(own: Interval | undefined): Interval | undefined {
    const nowMs = this.#rules.clock.now();
    return [own, ...Array.from(this.#stored.values(), (stored) => stateOf(stored).ingestion)]
      .flatMap((gap) => (gap ? [{ sinceMs: gap.sinceMs, untilMs: gap.untilMs ?? nowMs }] : []))
      .filter(({ untilMs }) => nowMs - untilMs < outageAgeMsMax)
      .sort((a, b) => a.sinceMs - b.sinceMs)[0];
  }

  #resumeWatermarks(outage: Interval | undefined): WatermarkPoller {
    const { config, clock } = this.#rules;
    const [newest = { atMs: outage?.sinceMs ?? clock.now(), signals: {} }] = [...this.#stored.values()]
      .flatMap((stored) => stateOf(stored).watermarks ?? [])
      .sort((a, b) => b.atMs - a.atMs);
    return new WatermarkPoller(this.#tenant, this.#rules, new TenantWatermarks(config.senderBackoffMsMax, newest));
  }

  /** Reads the tenant's groups. @throws GrpcError if the control plane is unavailable */
  async read(): Promise<readonly RuleGroupRecord[]> {
    this.#refreshedAtMs = this.#rules.clock.now();
    const records = await this.#rules.host.controlPlane.rules.list(this.#tenant, { withDeleted: true });
    const entries = records.map((record): [string, StoredGroup] => {
      const id = ruleGroupId(record);
      const before = this.#stored.get(id);
      const rules = before?.record.version === record.version ? before.rules : undefined;
      const state = before?.record.checkpoint === record.checkpoint ? before.state : undefined;
      return [id, { record, rules, state }];
    });
    this.#stored = new Map(entries);
    this.#indexes.clear();
    return records;
  }

  /** Keeps track of the groups on other runners, if there are or were any. */
  track(isDivided: boolean): void {
    if (!isDivided && this.#stored.size <= this.runs.size) return;
    const everyMs = Math.min(aliveEveryMs, ...Array.from(this.runs, ({ evaluator }) => evaluator.group.intervalMs));
    const nowMs = this.#rules.clock.now();
    // Alerts are held until this runner learns that a gap in recorded series has ended.
    const hasGap = (stored: StoredGroup): boolean =>
      [...stateOf(stored).rules.values()].some(({ output }) => (output?.untilMs ?? 0) > nowMs);
    const isWaiting =
      [...this.runs].some(({ evaluator }) => evaluator.hasBacklog(nowMs)) || [...this.#stored.values()].some(hasGap);
    if (Math.abs(nowMs - this.#refreshedAtMs) >= (isWaiting ? Math.min(everyMs, waitingEveryMs) : everyMs))
      void this.#refresh();
  }

  #refresh(): Promise<boolean> {
    this.#refreshing ??= succeeds(this.read()).finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** The control plane knows first which rules a group has, and its runner knows first what their state is. */
  *#groups(): Iterable<OwnedRules & { state: GroupState }> {
    const elsewhere = new Map(this.#stored);
    for (const { record, evaluator, isDetached } of this.runs) {
      const id = ruleGroupId(record);
      const stored = isDetached ? undefined : this.#stored.get(id);
      if (stored) elsewhere.delete(id);
      const isCurrent = !stored || stored.record.version < record.version;
      const rules = isDetached ? [] : isCurrent ? evaluator.group.rules : rulesOf(stored).rules;
      yield { rules, owner: evaluator.group.owner, state: evaluator.state };
    }
    const recent = this.#recentOutage(this.#outage);
    const outage = recent && mayHideBacklogs(recent, this.#rules.clock.now()) ? recent : undefined;
    for (const stored of elsewhere.values()) yield { ...rulesOf(stored), state: stateAfter(outage, stored) };
  }
}

const hasCheckpoints = ({ isFenced, record }: GroupRun): boolean => !isFenced && record.deletedAtMs === undefined;

/** A later release may have written a group. The runner that claims it reports that. */
function orIfUnreadable<T>(read: () => T, fallback: T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}

function rulesOf(stored: StoredGroup): OwnedRules {
  stored.rules ??= orIfUnreadable<OwnedRules>(() => groupOf(parseDefinition(stored.record.definition)), { rules: [] });
  return stored.rules;
}

function stateOf(stored: StoredGroup): GroupState {
  stored.state ??= orIfUnreadable(() => decodeState(stored.record.checkpoint), { rules: new Map() });
  return stored.state;
}

const mayHideBacklogs = ({ sinceMs, untilMs }: Interval, nowMs: number): boolean =>
  untilMs - sinceMs >= outageMsMin || nowMs - untilMs < shortOutageWaitMs;

/** A group that hasn't saved since an outage has a backlog that its checkpoint doesn't show. */
function stateAfter(outage: Interval | undefined, stored: StoredGroup): GroupState {
  const state = stateOf(stored);
  if (!outage || stored.record.aliveAtMs > outage.sinceMs) return state;
  const rules = Array.from(
    state.rules,
    ([id, rule]) => [id, { ...rule, dueMs: rule.dueMs ?? outage.sinceMs }] as const,
  );
  return { ...state, rules: new Map(rules) };
}
