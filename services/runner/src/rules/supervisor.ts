// Evaluates the groups that fall to this runner by rendezvous hashing, and stops the others.
import { rendezvous } from '@signaldb/cluster';
import { evaluatesRules, type RuleGroupRecord, ruleGroupId } from '@signaldb/protocol';
import { WakeUp } from '@signaldb/runtime';
import { aborted, orAborted, orAfter, Turns } from '@signaldb/runtime/async';
import type { GroupRun, RulesHost, TenantShare } from './group-run.ts';

/** Changes wake the supervisor. This is for what has failed. */
const intervalMs = 5000;

/** Whether a change has moved a group, with its alerts, to another source since it was claimed. */
const hasMoved = (group: RuleGroupRecord, all: Iterable<RuleGroupRecord>): boolean =>
  [...all].some(
    (one) =>
      one.epoch > 0 &&
      one.version > group.epoch &&
      ruleGroupId({ ...one, source: group.source }) === ruleGroupId(group),
  );

export class RuleSupervisor {
  /** By `ruleGroupId`. */
  readonly runs = new Map<string, GroupRun>();
  readonly #rules: RulesHost;
  readonly #closing: AbortSignal;
  readonly #changed = new WakeUp();
  readonly #shares = new Map<string, TenantShare>();
  /** Runs that have stopped evaluating, until it is known whether their group was deleted. */
  readonly #stopped = new Map<string, GroupRun>();
  /** The versions that this release can't read, so that they aren't claimed again and again. */
  readonly #unreadable = new Map<string, number>();
  #isStopping = false;
  /** Resolves after `closing` has aborted. */
  readonly ended: Promise<void>;

  constructor(rules: RulesHost, closing: AbortSignal) {
    this.#rules = rules;
    this.#closing = closing;
    this.ended = this.#keepLooking();
  }

  async #keepLooking(): Promise<void> {
    const { host, logger } = this.#rules;
    const stopWatching = host.membership.onChange(() => this.#changed.wake());
    this.#closing.addEventListener('abort', () => this.#changed.wake());
    await Promise.race([host.membership.ready, aborted(this.#closing)]);
    while (!this.#closing.aborted) {
      const { next } = this.#changed;
      await orAborted(this.#look(), this.#closing).catch((err) => logger.debug({ err }, 'cannot list the rule groups'));
      await orAfter(next, intervalMs);
    }
    stopWatching();
  }

  /** Stops all groups, and starts no more. */
  async stopGroups(): Promise<void> {
    this.#isStopping = true;
    for (const run of this.runs.values()) run.stop();
    await Promise.all(Array.from(this.runs.values(), ({ ended }) => ended));
  }

  async #look(): Promise<void> {
    const { membership, controlPlane } = this.#rules.host;
    const all = new Map((await controlPlane.rules.list()).map((record) => [ruleGroupId(record), record]));
    const runners = membership.services('runner').filter(evaluatesRules);
    // A late heartbeat stops nothing if no other runner could take over.
    const isOwn = (id: string) =>
      (rendezvous(id, runners, ({ serviceId }) => serviceId) ?? membership).serviceId === membership.serviceId;
    // A group without an epoch was deleted and created again.
    for (const [id, run] of this.#stopped)
      if (this.#stopped.delete(id) && !all.get(id)?.epoch && !hasMoved(run.record, all.values())) void run.retire();
    for (const [id, run] of this.runs) if (all.get(id)?.epoch !== run.record.epoch || !isOwn(id)) run.stop();
    const definitions = new Map<string, readonly RuleGroupRecord[]>();
    for (const [id, { tenant, version }] of all) {
      const run = this.runs.get(id);
      if (this.#isStopping) return;
      if (!isOwn(id) || run?.record.version === version || this.#unreadable.get(id) === version) continue;
      if (run && !definitions.has(tenant)) definitions.set(tenant, await controlPlane.rules.list(tenant));
      const record = run
        ? definitions.get(tenant)!.find((one) => ruleGroupId(one) === id)
        : await controlPlane.rules.claim(all.get(id)!);
      if (!record || this.#isStopping) continue;
      try {
        if (run) run.update(record);
        else await this.#start(id, { record, isNew: all.get(id)!.epoch === 0 });
      } catch (err) {
        this.#unreadable.set(id, version);
        this.#rules.logger.error({ err, tenant, group: record.name }, 'cannot evaluate a rule group');
      }
    }
    for (const tenant of this.#shares.keys()) if (this.#runsOf(tenant).length === 0) this.#shares.delete(tenant);
    const divided = new Set([...all].flatMap(([id, { tenant }]) => (this.runs.has(id) ? [] : tenant)));
    for (const [tenant, { elsewhere, evaluators }] of this.#shares)
      void elsewhere.refresh(divided.has(tenant) ? evaluators() : [], (id) => this.runs.has(id));
  }

  #runsOf(tenant: string): GroupRun[] {
    return [...this.runs.values()].filter(({ record }) => record.tenant === tenant);
  }

  async #start(id: string, claim: { record: RuleGroupRecord; isNew: boolean }): Promise<void> {
    const { GroupRun } = await import('./group-run.ts');
    const { RecordingsElsewhere } = await import('./recordings-elsewhere.ts');
    if (this.#isStopping) return;
    const { tenant } = claim.record;
    const share = this.#shares.get(tenant) ?? {
      turns: new Turns({ atOnce: this.#rules.config.queriesAtOnce }),
      evaluators: () => this.#runsOf(tenant).map(({ evaluator }) => evaluator),
      elsewhere: new RecordingsElsewhere(tenant, this.#rules),
    };
    this.#shares.set(tenant, share);
    const run = new GroupRun(claim, share, this.#rules, this.#closing);
    this.runs.set(id, run);
    void run.ended.then(() => {
      this.runs.delete(id);
      this.#stopped.set(id, run);
      this.#changed.wake();
    });
  }
}
