// Evaluates the groups that fall to this runner by rendezvous hashing, and stops the others.
import { rendezvous } from '@signaldb/cluster';
import { evaluatesRules, type RuleGroupRecord, ruleGroupId } from '@signaldb/protocol';
import type { Interval } from '@signaldb/rules';
import { WakeUp } from '@signaldb/runtime';
import { aborted, orAborted } from '@signaldb/runtime/async';
import { waitAtMost } from './clock.ts';
import type { GroupRun } from './group-run.ts';
import type { RulesHost } from './rules-host.ts';
import type { TenantRules } from './tenant-rules.ts';

/** Changes wake the supervisor. This is for what has failed, and for confirming that the runner is alive. */
const intervalMs = 5000;
const confirmEveryMs = 10_000;

/** Loads the code of rules. Resolves to a function that creates a tenant's part. */
export type TenantLoader = () => Promise<(tenant: string) => TenantRules>;

export class RuleSupervisor {
  /** By `ruleGroupId`. */
  readonly runs = new Map<string, GroupRun>();
  /** Resolves after `closing` has aborted. */
  readonly ended: Promise<void>;
  readonly #rules: RulesHost;
  readonly #closing: AbortSignal;
  readonly #load: TenantLoader;
  readonly #changed = new WakeUp();
  readonly #tenants = new Map<string, TenantRules>();
  /** The versions that this release can't read, so that they aren't claimed again and again. */
  readonly #unreadable = new Map<string, number>();
  /** From the last sign of life of any runner until the start of this one. */
  #outage: Interval | undefined;
  #hasLooked = false;
  #confirmedAtMs = -Infinity;
  #isStopping = false;

  constructor(rules: RulesHost, closing: AbortSignal, load: TenantLoader) {
    this.#rules = rules;
    this.#closing = closing;
    this.#load = load;
    this.ended = this.#keepLooking();
  }

  async #keepLooking(): Promise<void> {
    const { host, logger, clock } = this.#rules;
    const stopWatching = host.membership.onChange(() => this.#changed.wake());
    this.#closing.addEventListener('abort', () => this.#changed.wake());
    await Promise.race([host.membership.ready, aborted(this.#closing)]);
    while (!this.#closing.aborted) {
      const { next } = this.#changed;
      await orAborted(this.#look(), this.#closing).catch((err) => logger.debug({ err }, 'cannot list the rule groups'));
      await waitAtMost(clock, intervalMs, next);
    }
    stopWatching();
  }

  /** The routing of each tenant that has groups on this runner. */
  get routings(): Map<string, TenantRules['routing']> {
    return new Map(Array.from(this.#tenants, ([tenant, { routing }]) => [tenant, routing]));
  }

  /** Reads a tenant's receivers and silences now, if this runner has any of its groups. */
  async refreshRouting(tenant: string): Promise<void> {
    await this.#tenants.get(tenant)?.routing.refresh();
  }

  /** Stops all groups, and starts no more. */
  async stopGroups(): Promise<void> {
    this.#isStopping = true;
    const confirmed = this.#confirmAlive();
    const runs = [...this.#tenants.values()].flatMap(({ runs }) => [...runs]);
    for (const run of runs) run.stop();
    await Promise.all([confirmed, ...runs.map(({ ended }) => ended)]);
  }

  /** One group speaks for the runner, so that a thousand groups without alerts cost one write. */
  async #confirmAlive(): Promise<void> {
    const run = [...this.runs.values()].find(({ isFenced, record }) => !isFenced && record.deletedAtMs === undefined);
    if (run) this.#confirmedAtMs = this.#rules.clock.now();
    await run?.confirmAlive();
  }

  async #look(): Promise<void> {
    const { host, clock } = this.#rules;
    const { membership, controlPlane } = host;
    const records = await controlPlane.rules.list(undefined, { withDeleted: true });
    const all = new Map(records.map((record) => [ruleGroupId(record), record]));
    const aliveAtMs = records.reduce((last, record) => Math.max(last, record.aliveAtMs), 0);
    if (!this.#hasLooked && aliveAtMs > 0) this.#outage = { sinceMs: aliveAtMs, untilMs: clock.now() };
    this.#hasLooked = true;
    const runners = membership.services('runner').filter(evaluatesRules);
    // A late heartbeat stops nothing if no other runner could take over.
    const isOwn = (id: string) =>
      (rendezvous(id, runners, ({ serviceId }) => serviceId) ?? membership).serviceId === membership.serviceId;
    for (const [id, run] of this.runs) {
      const epoch = all.get(id)?.epoch;
      // A group without an epoch was dropped and created again.
      if (!epoch && !this.#isStopping) {
        run.detach();
        this.runs.delete(id);
      } else if (epoch !== run.record.epoch || !isOwn(id)) run.stop();
    }
    const changed = [...all].filter(
      ([id, { version }]) =>
        isOwn(id) && this.runs.get(id)?.record.version !== version && this.#unreadable.get(id) !== version,
    );
    for (const [tenant, groups] of Map.groupBy(changed, ([, { tenant }]) => tenant))
      await this.#apply(tenant, new Set(groups.map(([id]) => id)));
    for (const [tenant, { runs }] of this.#tenants) if (runs.size === 0) this.#tenants.delete(tenant);
    const divided = new Set([...all].flatMap(([id, { tenant }]) => (this.runs.has(id) ? [] : tenant)));
    for (const [tenant, rules] of this.#tenants) rules.track(divided.has(tenant));
    if (!this.#isStopping && Math.abs(clock.now() - this.#confirmedAtMs) >= confirmEveryMs) void this.#confirmAlive();
    await Promise.all(Array.from(this.#tenants.values(), ({ routing }) => routing.refresh()));
  }

  /** Starts or updates groups of one tenant. */
  async #apply(tenant: string, ids: ReadonlySet<string>): Promise<void> {
    const { host, logger } = this.#rules;
    const rules = this.#tenants.get(tenant) ?? (await this.#load())(tenant);
    this.#tenants.set(tenant, rules);
    // A group must not notify before the silences are known.
    await rules.routing.refresh();
    for (const listed of await rules.read()) {
      const id = ruleGroupId(listed);
      const run = this.runs.get(id);
      if (this.#isStopping) return;
      if (!ids.has(id) || (run && run.record.epoch !== listed.epoch)) continue;
      const record = run ? listed : await host.controlPlane.rules.claim(listed);
      if (this.#isStopping) return;
      try {
        if (run) run.update(record);
        else this.#start(id, rules, record);
      } catch (err) {
        this.#unreadable.set(id, record.version);
        logger.error({ err, tenant, group: record.name }, 'cannot evaluate a rule group');
      }
    }
  }

  #start(id: string, rules: TenantRules, record: RuleGroupRecord): void {
    const run = rules.start({ record, outage: this.#outage }, this.#closing, () => this.#changed.wake());
    this.runs.set(id, run);
    void run.ended.then(() => {
      if (this.runs.get(id) === run) this.runs.delete(id);
      this.#changed.wake();
    });
  }
}
