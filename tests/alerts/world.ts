// Runs a scenario: the runner's real supervisor, groups, SQL slots and notifier, and the control plane's real store of
// rules. Only the clock, the queriers, the acceptors and the receivers are simulated.
import { setMaxListeners } from 'node:events';
import { createRandom, type Random } from '../../bench/shop/random.ts';
import {
  RejectedSamplesError,
  type RuleStorage,
  readRuleGroup,
  UnavailableError,
} from '../../packages/pipelines/rules/src/index.ts';
import type { RuleStore } from '../../packages/protocol/src/index.ts';
import { createRuleStore } from '../../services/flowctl/src/rules/rule-store.ts';
import { reduce } from '../../services/flowctl/src/state/reduce.ts';
import { initialState } from '../../services/flowctl/src/state/state.ts';
import type { Clock } from '../../services/runner/src/rules/clock.ts';
import { rulesConfig } from '../../services/runner/src/rules/config.ts';
import { type Receiver, RejectedError } from '../../services/runner/src/rules/receivers.ts';
import type { RulesHost } from '../../services/runner/src/rules/rules-host.ts';
import { RuleSupervisor } from '../../services/runner/src/rules/supervisor.ts';
import { type StorageFactory, TenantRules } from '../../services/runner/src/rules/tenant-rules.ts';
import { Timeline } from '../raft/world/timeline.ts';
import { recordedMetric, recordingExpr, SimulatedData } from './data.ts';
import { gaugeIntervalsMs, gaugeRules, rejectedMetric } from './gauges.ts';
import type { Delivery, Observations } from './oracle.ts';
import { endMs, type Fault, isDuring, limit, type Scenario, second, startMs, stopsIngestion } from './scenario.ts';
import { SimulatedAcceptor } from './senders.ts';

const tenant = 'default';
const leaseMs = 6 * second;
const config = { ...rulesConfig.parse({}), externalUrl: 'http://console' };
const never = () => new Promise<never>(() => {});

interface Runner {
  readonly serviceId: string;
  readonly supervisor: RuleSupervisor;
  kill(): void;
}

interface PostedAlert {
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
  readonly status?: string;
  readonly startsAt: string;
  readonly endsAt: string;
}

/** The groups of a scenario as a user writes them, by name. */
function groupsOf({ rules, slowRules, recordingIntervalMs }: Scenario): Map<string, object> {
  const slow = slowRules.map(({ hasOwnGroup }, i) => ({
    hasOwnGroup,
    rule: { record: `slow${i}`, expr: `SELECT ${i}` },
  }));
  const groups = new Map<string, object>();
  for (const [name, some] of Map.groupBy(rules, ({ group }) => group)) {
    const neighbours = slow.flatMap(({ hasOwnGroup, rule }) => (name === 'hosts' && !hasOwnGroup ? [rule] : []));
    groups.set(name, {
      interval: `${some[0]!.intervalMs}ms`,
      limit: name === 'limited' ? limit : 0,
      rules: [...neighbours, ...some.map(({ alert, expr, forMs }) => ({ alert, expr, for: `${forMs}ms` }))],
    });
  }
  for (const { hasOwnGroup, rule } of slow) if (hasOwnGroup) groups.set(rule.record, { rules: [rule] });
  for (const [name, some] of Map.groupBy(gaugeRules, ({ group }) => group))
    groups.set(name, {
      interval: `${gaugeIntervalsMs[name]}ms`,
      rules: some.map(({ record, alert, expr, forMs }) => ({ record, alert, expr, for: forMs && `${forMs}ms` })),
    });
  return groups.set('record', {
    interval: `${recordingIntervalMs}ms`,
    rules: [{ record: recordedMetric, expr: recordingExpr }],
  });
}

class World {
  readonly seen: Observations;
  readonly #scenario: Scenario;
  readonly #timeline = new Timeline();
  readonly #random: Random;
  readonly #data: SimulatedData;
  readonly #acceptor: SimulatedAcceptor;
  readonly #store: RuleStore;
  readonly #groups: ReadonlyMap<string, object>;
  /** Where each group is now. */
  readonly #places = new Map<string, { source: string; namespace: string; name: string }>();
  readonly #listeners = new Set<() => void>();
  #runners: Runner[] = [];
  /** The runners that have a lease. */
  #members: string[] = [];
  #started = 0;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
    this.#random = createRandom(scenario.seed + 1);
    this.#data = new SimulatedData(scenario);
    this.#acceptor = new SimulatedAcceptor(scenario);
    this.seen = { deliveries: [], errors: [], healthySlowRules: [], deletedGroups: 0, data: this.#data };
    this.#groups = groupsOf(scenario);
    this.#timeline.now = startMs;
    let state = initialState;
    const propose = async (command: Parameters<typeof reduce>[1]) => {
      const [next, outcome] = reduce(state, command);
      if (next.revision !== state.revision) this.#timeline.after(0, () => this.#announce());
      state = next;
      return outcome;
    };
    this.#store = createRuleStore({ read: async () => state, propose }, () => this.#timeline.now);
  }

  async run(): Promise<void> {
    for (const name of this.#groups.keys()) await this.#put(name, { namespace: 'rules.yaml', name });
    this.#startRunners();
    for (const fault of this.#scenario.faults) {
      this.#timeline.after(fault.fromMs - startMs, () => void this.#begin(fault));
      this.#timeline.after(fault.toMs - startMs, () => void this.#end(fault));
    }
    await this.#timeline.run(endMs, () => false);
    const runs = this.#runners.flatMap(({ supervisor }) => [...supervisor.runs.values()]);
    for (const { evaluator, error } of runs.flatMap(({ evaluator }) => evaluator.rules))
      if (evaluator.rule.name.startsWith('slow') && !error) this.seen.healthySlowRules.push(evaluator.rule.name);
    const records = await this.#store.list(tenant, { withDeleted: true });
    this.seen.deletedGroups = records.filter(({ deletedAtMs }) => deletedAtMs).length;
  }

  #announce(): void {
    for (const listener of this.#listeners) listener();
  }

  #has(isFault: (fault: Fault) => boolean): boolean {
    return this.#scenario.faults.some((fault) => isDuring(fault, this.#timeline.now) && isFault(fault));
  }

  async #put(group: string, change: { namespace?: string; name?: string }): Promise<void> {
    const place = { source: 'file', namespace: '', name: '', ...this.#places.get(group), ...change };
    this.#places.set(group, place);
    const definition = JSON.stringify(readRuleGroup(JSON.stringify({ ...this.#groups.get(group), name: place.name })));
    await this.#store.change({ tenant, remove: [], put: [{ ...place, definition, rules: 1 }] });
  }

  async #begin(fault: Fault): Promise<void> {
    if ('group' in fault) await this.#store.change({ tenant, remove: [this.#places.get(fault.group)!], put: [] });
    if (fault.kind === 'restart') await Promise.all(this.#runners.map(({ supervisor }) => supervisor.stopGroups()));
    if (fault.kind === 'runner-kill') {
      const runner = this.#runners.shift()!;
      runner.kill();
      await this.#timeline.pause(leaseMs);
      this.#members = this.#members.filter((id) => id !== runner.serviceId);
      this.#announce();
    } else if (fault.kind === 'kill' || fault.kind === 'restart') {
      for (const runner of this.#runners.splice(0)) runner.kill();
      this.#members = [];
    }
  }

  async #end(fault: Fault): Promise<void> {
    if (fault.kind === 'rename') await this.#put(fault.group, { name: `${fault.group}-${fault.fromMs}` });
    else if (fault.kind === 'move') await this.#put(fault.group, { namespace: `${fault.fromMs}.yaml` });
    else if (fault.kind === 'empty-file') await this.#put(fault.group, {});
    else if (['kill', 'restart', 'runner-kill'].includes(fault.kind)) this.#startRunners();
  }

  #startRunners(): void {
    while (this.#runners.length < this.#scenario.runners)
      this.#runners.push(this.#startRunner(`runner-${this.#started++}`));
    this.#announce();
  }

  /** A killed runner's timers never fire, and its calls never return. */
  #startRunner(serviceId: string): Runner {
    let isAlive = true;
    const clock: Clock = {
      now: () => this.#timeline.now,
      after: (ms, action) => {
        let isCancelled = false;
        this.#timeline.after(Math.max(0, ms), () => isAlive && !isCancelled && action());
        return () => {
          isCancelled = true;
        };
      },
    };
    const pause = (ms: number) => new Promise<void>((resolve) => clock.after(ms, resolve));
    const store = this.#store;
    const rules: RuleStore = {
      ...store,
      list: (...args) => (isAlive ? store.list(...args) : never()),
      claim: (key) => pause(5).then(() => store.claim(key)),
      save: (checkpoint) => pause(this.#random.between(1, 50)).then(() => store.save(checkpoint)),
    };
    this.#members.push(serviceId);
    const membership = {
      serviceId,
      ready: Promise.resolve(),
      onChange: (listener: () => void) => {
        this.#listeners.add(() => isAlive && listener());
        return () => {};
      },
      services: (role: string) => {
        const ids = role === 'runner' ? this.#members : this.#has(stopsIngestion) ? [] : [role];
        return ids.map((id) => ({ serviceId: id, role, metadata: { rules: '' } }));
      },
    };
    const ignore = () => {};
    const error = ({ err }: { err: Error }) => this.seen.errors.push(String(err.stack));
    const logger = { child: () => logger, debug: ignore, warn: ignore, error };
    const receivers = (['webhook', 'alertmanager'] as const).map((kind) => this.#receiver(kind, pause));
    const metrics = { missed: { inc: ignore }, evaluated: ignore };
    const parts = {
      host: { membership, controlPlane: { rules, documents: { list: async () => [] } } },
      config,
      logger,
      metrics,
      clock,
      receivers,
      onSent: ignore,
      readArrivals: async (_: unknown, { cursor }: { cursor?: string }) => this.#acceptor.read(cursor, clock.now()),
    };
    const host = parts as unknown as RulesHost;
    const { signal } = new AbortController();
    setMaxListeners(0, signal);
    const storage: StorageFactory = (options) => this.#storage(options, clock);
    const supervisor = new RuleSupervisor(host, signal, async () => (name) => new TenantRules(name, host, storage));
    const kill = () => {
      isAlive = false;
    };
    return { serviceId, supervisor, kill };
  }

  #storage({ group, sqlSlots, signal }: Parameters<StorageFactory>[0], clock: Clock): RuleStorage {
    const work = (ms: number, until: AbortSignal) =>
      new Promise<void>((resolve, reject) => {
        until.throwIfAborted();
        const onAbort = () => reject(until.reason);
        until.addEventListener('abort', onAbort);
        clock.after(ms, () => {
          until.removeEventListener('abort', onAbort);
          resolve();
        });
      });
    return {
      query: (query) =>
        // Every query passes the slots, as if the alerts' rules were SQL too.
        sqlSlots.run(group, signal, async (attempt) => {
          if (this.#has(({ kind }) => kind === 'queriers-down')) throw new UnavailableError('no querier is available');
          const samples = this.#data.query(query, clock.now());
          const slow = query.language === 'sql' ? this.#scenario.slowRules[Number(query.expr.slice(7))] : undefined;
          await work(slow?.durationMs ?? this.#random.between(2, 100), attempt);
          return samples;
        }),
      write: async (samples, timeMs) => {
        await work(this.#random.between(2, 30), signal);
        if (this.#has(stopsIngestion)) throw new Error('no acceptor is available');
        const isFull = this.#has(({ kind }) => kind === 'series-limit');
        const accepted = samples.filter(({ labels }) => !isFull || labels[1] !== rejectedMetric);
        this.#data.write(accepted, timeMs);
        if (accepted.length < samples.length) throw new RejectedSamplesError('too many live series');
      },
    };
  }

  #receiver(kind: Delivery['receiver'], pause: (ms: number) => Promise<void>): Receiver {
    const send = async (body: unknown) => {
      const alerts = kind === 'webhook' ? (body as { alerts: PostedAlert[] }).alerts : (body as PostedAlert[]);
      const poison = kind === 'webhook' && alerts[0]!.labels.alertname === 'Poison' && this.#scenario.poison;
      await pause(poison === 'hangs' ? 10 * second : this.#random.between(5, 200));
      if (poison) throw new (poison === 'hangs' ? Error : RejectedError)('the receiver has failed');
      if (this.#has((fault) => fault.kind === 'receiver-down' && fault.receiver === kind))
        throw new Error('no connection');
      const atMs = this.#timeline.now;
      for (const { labels, annotations, status, startsAt, endsAt } of alerts) {
        const endsAtMs = Date.parse(endsAt);
        const isFiring = status ? status === 'firing' : endsAtMs > atMs;
        this.seen.deliveries.push({
          receiver: kind,
          alert: labels.alertname!,
          host: labels.host,
          signal: labels.signal,
          description: annotations.description,
          atMs,
          isFiring,
          startsAtMs: Date.parse(startsAt),
          endsAtMs,
        });
      }
    };
    return {
      kind,
      id: kind,
      host: kind,
      send,
      request: () => Promise.reject(new Error('only notifications are simulated')),
    };
  }
}

/** What the receivers and an operator have seen by the end of a scenario. */
export async function observe(scenario: Scenario): Promise<Observations> {
  const world = new World(scenario);
  await world.run();
  return world.seen;
}
