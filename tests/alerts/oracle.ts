// Judges what the receivers got by the scenario alone. It uses no code of the product.
import type { SimulatedData } from './data.ts';
import { type GaugeRule, gaugeIntervalsMs, gaugeRules, rejectedMetric } from './gauges.ts';
import { type Page, prometheusOn } from './prometheus.ts';
import {
  type AlertRule,
  type Condition,
  cutsOffSenders,
  endMs,
  type Fault,
  isDuring,
  limit,
  minute,
  type Scenario,
  type Span,
  second,
  startMs,
} from './scenario.ts';
import { silencesOf } from './senders.ts';

export interface Delivery {
  readonly receiver: 'webhook' | 'alertmanager';
  readonly alert: string;
  readonly host: string | undefined;
  readonly signal: string | undefined;
  readonly description: string | undefined;
  readonly atMs: number;
  readonly isFiring: boolean;
  readonly startsAtMs: number;
  /** When Alertmanager ends the alert by itself. */
  readonly endsAtMs: number;
}

export interface Observations {
  readonly deliveries: Delivery[];
  /** What the runners have logged as errors. */
  readonly errors: string[];
  readonly healthySlowRules: string[];
  /** How many deleted groups the control plane still has. */
  deletedGroups: number;
  readonly data: Pick<SimulatedData, 'firstMs' | 'recorded'>;
}

/** The manual's figures: the default offset of rules on logs, and the grace period. */
const logOffsetMs = 45 * second;
const graceMs = 45 * second;
/** After an outage, a page comes at most this long after its samples. */
const catchUpMs = 30 * second;
/** If a sender has dropped rows or stays away, resolutions and alerts on missing data wait this long after the others. */
const holeMs = 45 * second;
/** SignalDB says within this time that its senders are silent. */
const silenceMsMax = 3 * minute;
/** For queries, checkpoints and requests, and for the first second of each slow rule. */
const slackMs = 15 * second;

/** One series at one receiver. */
interface Case {
  readonly scenario: Scenario;
  readonly rule: AlertRule;
  readonly condition: Condition;
  readonly receiver: Delivery['receiver'];
  readonly got: readonly Delivery[];
}

/** What the deadlines of a case depend on. */
type Timing = Pick<Case, 'scenario' | 'receiver'> & {
  /** How long complete data takes through the recording rules. */
  readonly chainMs?: number;
  readonly rule: Omit<AlertRule, 'expr' | 'forMs'>;
};

const clockText = (timeMs: number): string => `${((timeMs - startMs) / second).toFixed(1)} s`;

/** The outages whose data stays incomplete. */
function holesOf(scenario: Scenario): Span[] {
  const { dropsHeartbeats, bystanderDiesAtMs = 0 } = scenario;
  return silencesOf(scenario)
    .filter(
      ({ fromMs, toMs }) =>
        dropsHeartbeats || isDuring({ fromMs: fromMs - holeMs, toMs: toMs + holeMs }, bystanderDiesAtMs),
    )
    .map(({ fromMs, toMs }) => ({ fromMs: fromMs - slackMs, toMs: toMs + holeMs }));
}

/** The times in which other faults may delay a case. Slow neighbours and other alerts' failures aren't among them. */
function excusesOf({ scenario, rule, receiver }: Timing): Span[] {
  const { faults, conditions, recordingIntervalMs } = scenario;
  const excuses = faults.flatMap((fault): Span[] => {
    if (fault.kind === 'series-limit' || cutsOffSenders(fault)) return [];
    if (fault.kind === 'receiver-down' && fault.receiver !== receiver) return [];
    const isInput = rule.kind === 'recorded' && 'group' in fault && fault.group === 'record';
    if ('group' in fault && fault.group !== rule.group && !isInput) return [];
    const afterMs = isInput ? graceMs : 10 * second;
    return [
      { fromMs: fault.fromMs, toMs: fault.toMs + afterMs + (rule.kind === 'recorded' ? recordingIntervalMs : 0) },
    ];
  });
  const excess = rule.group === 'limited' && conditions.filter(({ alert }) => alert === rule.alert)[limit]?.problem;
  if (excess) excuses.push({ fromMs: excess.fromMs, toMs: excess.toMs + rule.rangeMs });
  return excuses;
}

/** When a receiver has to know of a change in the data at `changeMs`. A hole delays only what `needsAllData`. */
function deadlineOf(one: Timing, changeMs: number, forMs: number, needsAllData = true): number {
  const { rule, scenario } = one;
  const offsetMs = rule.kind === 'log' ? logOffsetMs : 0;
  const recordingMs = rule.kind === 'recorded' ? scenario.recordingIntervalMs : 0;
  const delayMs = offsetMs + recordingMs + rule.intervalMs + forMs + slackMs;
  let deadlineMs = changeMs + delayMs;
  const after = (ms: number) => (span: Span) => ({ ...span, toMs: span.toMs + ms });
  const excuses = [
    ...excusesOf(one).map(after(delayMs)),
    ...(needsAllData ? holesOf(scenario) : []).map(after(delayMs + (one.chainMs ?? 0))),
    ...silencesOf(scenario).map(after(catchUpMs)),
  ];
  for (const { fromMs, toMs } of excuses.sort((a, b) => a.fromMs - b.fromMs))
    if (fromMs <= deadlineMs) deadlineMs = Math.max(deadlineMs, toMs);
  return deadlineMs;
}

const deletionOf = ({ scenario, rule }: Case): number =>
  scenario.faults.find((fault) => fault.kind === 'delete' && fault.group === rule.group)?.fromMs ?? Infinity;

/** The times at which a query of complete data matches. */
function holdingOf({ rule, condition: { problem } }: Case): Span | undefined {
  if (!problem) return undefined;
  if (rule.kind === 'absent') return { fromMs: problem.fromMs + rule.rangeMs, toMs: Infinity };
  return { fromMs: problem.fromMs, toMs: problem.toMs + rule.rangeMs };
}

function falsePage(one: Case): string | undefined {
  const earliestMs = (holdingOf(one)?.fromMs ?? Infinity) + (one.rule.kind === 'absent' ? 0 : one.rule.forMs);
  const page = one.got.find(({ isFiring, atMs }) => isFiring && atMs < earliestMs);
  return page && `false page at ${clockText(page.atMs)}`;
}

function falseResolution(one: Case): string | undefined {
  const overMs = Math.min(holdingOf(one)?.toMs ?? 0, deletionOf(one) + graceMs);
  const end = one.got.find(({ isFiring, atMs }) => !isFiring && atMs < overMs);
  if (end) return `false resolution at ${clockText(end.atMs)}`;
  if (one.receiver !== 'alertmanager') return undefined;
  // Nothing can be sent while SignalDB or Alertmanager is down.
  const isCutOff = (from: Delivery) =>
    one.scenario.faults.some((fault) => isSilencing(fault) && fault.toMs > from.atMs && fault.fromMs < from.endsAtMs);
  const expired = one.got.find(
    (sent, i) => sent.isFiring && sent.endsAtMs < Math.min(overMs, one.got[i + 1]?.atMs ?? endMs) && !isCutOff(sent),
  );
  return expired && `false resolution by expiry at ${clockText(expired.endsAtMs)}`;
}

const isSilencing = (fault: Fault): boolean =>
  fault.kind === 'receiver-down'
    ? fault.receiver === 'alertmanager'
    : fault.kind === 'kill' || fault.kind === 'restart';

/** A message may be repeated if its runner or group was replaced before the receipt was stored. */
function secondPage({ got, receiver, scenario }: Case): string | undefined {
  const isUnconfirmed = ({ atMs }: Delivery) =>
    scenario.faults.some(
      ({ kind, fromMs, toMs }) =>
        kind !== 'receiver-down' &&
        kind !== 'series-limit' &&
        [fromMs, fromMs + 6 * second, toMs].some((timeMs) => Math.abs(timeMs - atMs) < second),
    );
  const again = got.find(({ isFiring }, i) => {
    const before = got[i - 1];
    return isFiring && before && (receiver === 'webhook' || !before.isFiring) && !isUnconfirmed(before);
  });
  return again && `second page at ${clockText(again.atMs)}`;
}

function lostPage(one: Case): string | undefined {
  const { rule, got, scenario } = one;
  const holding = holdingOf(one);
  if (!holding || (one.condition.host === `h${limit}` && rule.group === 'limited')) return undefined;
  const deadlineMs = deadlineOf(one, holding.fromMs, rule.forMs, rule.kind === 'absent');
  // Missed evaluations are made up for rules without `for` that read no recorded series, while the rule exists.
  const isEdited = scenario.faults.some(
    (fault) =>
      'group' in fault && fault.group === rule.group && fault.fromMs < deadlineMs && fault.toMs > holding.fromMs,
  );
  const isMadeUp = rule.forMs === 0 && rule.kind !== 'recorded' && !isEdited;
  if (deadlineMs > Math.min(endMs, deletionOf(one)) || (holding.toMs < deadlineMs && !isMadeUp)) return undefined;
  const page = got.find(({ isFiring }) => isFiring);
  if (!page) return `lost page, due at ${clockText(deadlineMs)}`;
  return page.atMs > deadlineMs ? `late page at ${clockText(page.atMs)}, due at ${clockText(deadlineMs)}` : undefined;
}

/** When a receiver has to know that a rule is gone. A restart begins the grace period again. */
function removalDeadlineOf(one: Case, removedMs: number): number {
  let graceFromMs = removedMs;
  for (const { kind, fromMs, toMs } of one.scenario.faults)
    if ((kind === 'kill' || kind === 'restart') && fromMs <= graceFromMs + graceMs + slackMs)
      graceFromMs = Math.max(graceFromMs, toMs);
  return Math.max(deadlineOf(one, removedMs, graceMs), graceFromMs + graceMs + slackMs);
}

function lostResolution(one: Case): string | undefined {
  const page = one.got.find(({ isFiring }) => isFiring);
  if (!page) return undefined;
  const deletedMs = deletionOf(one);
  const holdsUntilMs = holdingOf(one)?.toMs ?? 0;
  // An alert that was delivered late lasts for a minute.
  const endsMs = Math.max(page.atMs + minute, holdsUntilMs);
  const byDataMs = deadlineOf(one, endsMs, 0);
  const deadlineMs = byDataMs < deletedMs ? byDataMs : removalDeadlineOf(one, Math.max(page.atMs + minute, deletedMs));
  const end = one.got.findLast(({ atMs }) => atMs <= deadlineMs);
  return deadlineMs < endMs && end?.isFiring ? `no resolution by ${clockText(deadlineMs)}` : undefined;
}

/** Compares what one receiver got about one alert with Prometheus' pages. */
function differenceFrom(pages: readonly Page[], rule: GaugeRule, one: Omit<Case, 'rule' | 'condition'>) {
  const { got, scenario } = one;
  const timing: Timing = {
    ...one,
    chainMs: gaugeIntervalsMs.inputs + gaugeIntervalsMs.flaps,
    rule: { alert: rule.alert!, group: rule.group, kind: 'metric', rangeMs: 0, intervalMs: 0 },
  };
  const mayWait = (page: Page) =>
    rule.matchesHole && holesOf(scenario).some((hole) => isDuring({ ...hole, toMs: hole.toMs + minute }, page.fromMs));
  for (const { isFiring, startsAtMs, endsAtMs, atMs } of got) {
    const isTrue = pages.some((page) => (mayWait(page) ? isDuring(page, startsAtMs) : page.fromMs === startsAtMs));
    if (!isTrue) return `false page at ${clockText(atMs)}, since ${clockText(startsAtMs)}`;
    if (!isFiring && pages.some((page) => isDuring(page, endsAtMs))) return `false resolution at ${clockText(atMs)}`;
  }
  for (const [i, page] of pages.entries()) {
    // Pages that are delivered late may merge with the previous or the next one.
    const dueMs = deadlineOf(timing, page.fromMs, 0, Boolean(rule.matchesHole)) + (mayWait(page) ? minute : 0);
    const isPaged = got.some(
      ({ isFiring, atMs }, j) => isFiring && atMs <= dueMs && (got[j + 1]?.atMs ?? Infinity) > page.fromMs,
    );
    const mayBeHole = mayWait(page) && page.toMs < dueMs;
    if (!isPaged && !mayBeHole && dueMs < endMs) return `lost page of ${clockText(page.fromMs)}`;
    const overMs = deadlineOf(timing, Math.max(page.toMs, dueMs) + minute, 0);
    const isOver = overMs + (rule.forMs ?? 0) < (pages[i + 1]?.fromMs ?? endMs);
    if (isOver && got.findLast(({ atMs }) => atMs <= overMs)?.isFiring) return `no resolution by ${clockText(overMs)}`;
  }
  return undefined;
}

/** Pages are those of Prometheus, and no others. Each recorded sample is Prometheus' too, once. */
function* differencesFromPrometheus(scenario: Scenario, { deliveries, data }: Observations): Generator<string> {
  for (const host of Object.keys(scenario.spikes)) {
    const { pages, samples } = prometheusOn(scenario, host, data.firstMs);
    for (const rule of gaugeRules.filter(({ alert }) => alert)) {
      for (const receiver of ['webhook', 'alertmanager'] as const) {
        const got = deliveries.filter(
          (one) => one.receiver === receiver && one.alert === rule.alert && one.host === host,
        );
        const own = pages.filter((page) => page.rule === rule);
        const difference = differenceFrom(own, rule, { scenario, receiver, got });
        if (difference) yield `${difference}: ${rule.alert} of ${host}, ${receiver}`;
      }
    }
    const wrong = samples.find(({ metric, timeMs, value }) => {
      const stored = data.recorded.get(`${metric} ${host}`)?.filter((sample) => sample.timeMs === timeMs);
      return (
        metric !== rejectedMetric && timeMs < endMs - slackMs && (stored?.length !== 1 || stored[0]!.value !== value)
      );
    });
    if (wrong) yield `wrong sample at ${clockText(wrong.timeMs)}: ${wrong.metric} of ${host}`;
  }
}

/** A long silence of all senders raises SignalDB's own alert, and nothing short does. */
function* wrongAlarms({ faults }: Scenario, { deliveries }: Observations): Generator<string> {
  const alarms = deliveries.filter(({ alert, isFiring }) => alert === 'SignalDBRulesWaiting' && isFiring);
  if (alarms.some(({ description }) => !description?.includes('10.0.0.'))) yield 'an alert names no silent sender';
  if (alarms.length > 0 && !faults.some(cutsOffSenders)) yield 'false alert about silent senders';
  const outage = faults.find(({ kind }) => kind === 'ingress-down');
  if (!outage || faults.some(({ kind }) => kind === 'receiver-down' || kind === 'queriers-down')) return;
  const signals = alarms.filter(({ receiver }) => receiver === 'webhook').map(({ signal }) => signal);
  if (new Set(signals).size < signals.length) yield 'second alert about the senders of one signal';
  const lengthMs = outage.toMs - outage.fromMs;
  if (lengthMs > silenceMsMax && !alarms.some(({ atMs }) => atMs <= outage.fromMs + silenceMsMax))
    yield 'no alert says that the senders are silent';
  if (lengthMs < 30 * second && alarms.length > 0) yield 'false alert about silent senders';
}

/** The ways in which a history breaks the promise. */
export function violationsOf(scenario: Scenario, seen: Observations): string[] {
  const violations = [...seen.errors, ...seen.healthySlowRules.map((name) => `${name} misses evaluations silently`)];
  if (seen.deletedGroups > 0 && !scenario.poison) violations.push('a deleted group remains in the control plane');
  for (const condition of scenario.conditions) {
    for (const receiver of ['webhook', 'alertmanager'] as const) {
      const { alert, host } = condition;
      if (alert === 'Poison' && receiver === 'webhook') continue;
      const rule = scenario.rules.find((one) => one.alert === alert)!;
      const got = seen.deliveries.filter(
        (one) => one.receiver === receiver && one.alert === alert && one.host === host,
      );
      for (const check of [falsePage, falseResolution, secondPage, lostPage, lostResolution]) {
        const violation = check({ scenario, rule, condition, receiver, got });
        if (violation) violations.push(`${violation}: ${alert} of ${host}, ${receiver}`);
      }
    }
  }
  return [...violations, ...wrongAlarms(scenario, seen), ...differencesFromPrometheus(scenario, seen)];
}

/** A scenario and its deliveries, for a person who looks for the cause of a violation. */
export function describe(scenario: Scenario, { deliveries }: Observations): string {
  const { rules, conditions, faults, ...others } = scenario;
  const text = (value: unknown) =>
    JSON.stringify(value, (key, one) => (/^(from|to)Ms$/.test(key) ? clockText(one) : one));
  const messages = deliveries.filter(({ receiver }) => receiver === 'webhook');
  const lines = messages.map(
    ({ atMs, alert, host, isFiring }) => `${clockText(atMs)} ${alert} ${host} ${isFiring ? 'firing' : 'resolved'}`,
  );
  return [...[others, ...conditions, ...faults].map(text), ...lines].join('\n');
}
