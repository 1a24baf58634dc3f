// What happens in one history: the rules, when their conditions hold, and the faults. It all follows from the seed.
import { createRandom, type Random } from '../../bench/shop/random.ts';

export const second = 1000;
export const minute = 60 * second;
export const startMs = 1.8e12;
/** Faults begin in the first minutes, and the rest is for the recovery. */
export const endMs = startMs + 22 * minute;

export interface Span {
  readonly fromMs: number;
  readonly toMs: number;
}

/** One alert's series. Its data shows a problem once, or never. */
export interface Condition {
  readonly alert: string;
  readonly host: string;
  readonly problem: Span | undefined;
}

/** An alerting rule. Its query looks back for `rangeMs`. */
export interface AlertRule {
  readonly alert: string;
  readonly expr: string;
  readonly kind: 'metric' | 'log' | 'absent' | 'recorded';
  readonly rangeMs: number;
  readonly forMs: number;
  readonly intervalMs: number;
  readonly group: string;
}

export type Fault = Span &
  (
    | { readonly kind: 'kill' | 'restart' | 'runner-kill' | 'acceptors-down' | 'queriers-down' | 'series-limit' }
    /** SignalDB works, but no sender reaches it. */
    | { readonly kind: 'ingress-down' }
    | { readonly kind: 'receiver-down'; readonly receiver: 'webhook' | 'alertmanager' }
    /** The group is missing for the span. It returns with another name, in another file, or as it was. */
    | { readonly kind: 'rename' | 'move' | 'empty-file'; readonly group: string }
    /** The group is deleted at `fromMs`, and never returns. */
    | { readonly kind: 'delete'; readonly group: string }
  );

const changes = ['none', 'end', 'scale-down', 'come-and-go', 'gateway'] as const;

export interface Scenario {
  readonly seed: number;
  readonly runners: number;
  readonly rules: readonly AlertRule[];
  readonly conditions: readonly Condition[];
  /** The interval of the group that records the metric of the rule `Busy`. */
  readonly recordingIntervalMs: number;
  /** Rules whose queries take longer than their interval. Those without a group of their own are in `hosts`. */
  readonly slowRules: readonly { readonly durationMs: number; readonly hasOwnGroup: boolean }[];
  /** Webhooks fail or hang for each message about the alert `Poison`. */
  readonly poison: 'fails' | 'hangs' | undefined;
  readonly faults: readonly Fault[];
  /** When the gauge `load` of each host is high. */
  readonly spikes: Readonly<Record<string, readonly Span[]>>;
  /** Whether the sender of `heartbeat` drops what it can't deliver. */
  readonly dropsHeartbeats: boolean;
  /** No rule reads these two senders. The eager one returns first after an outage. */
  readonly bystanderDiesAtMs: number | undefined;
  readonly hasEagerSender: boolean;
  /** What the senders of most rows do on an ordinary day. It excuses no delay. */
  readonly change: { readonly kind: (typeof changes)[number]; readonly fromMs: number };
}

/** The group `limited` allows this many alerts, and has one host more. */
export const limit = 2;

const spanOf = (random: Random, fromMinutes: [number, number], seconds: [number, number]): Span => {
  const fromMs = startMs + random.between(fromMinutes[0] * minute, fromMinutes[1] * minute);
  return { fromMs, toMs: fromMs + random.between(seconds[0] * second, seconds[1] * second) };
};

function faultOf(random: Random, groups: readonly string[], runners: number): Fault {
  const lasting = (seconds: [number, number]) => spanOf(random, [2, 9], seconds);
  const kinds = ['kill', 'kill', 'restart', 'runner-kill', 'acceptors-down', 'queriers-down'] as const;
  const kind = random.pick([
    ...kinds,
    'receiver-down',
    'receiver-down',
    'rename',
    'move',
    'empty-file',
    'delete',
  ] as const);
  if (kind === 'receiver-down')
    return { kind, ...lasting([20, 200]), receiver: random.pick(['webhook', 'alertmanager'] as const) };
  if (kind === 'delete')
    return { kind, ...lasting([0, 0]), group: random.pick(groups.filter((name) => name !== 'record')) };
  if (kind === 'rename' || kind === 'move' || kind === 'empty-file')
    return { kind, ...lasting([0, kind === 'empty-file' || random.chance(0.5) ? 35 : 0]), group: random.pick(groups) };
  return { kind: kind === 'runner-kill' && runners === 1 ? 'kill' : kind, ...lasting([10, 100]) };
}

/** Spikes and pauses of up to `secondsMax` alternate. */
function spikesOf(random: Random, secondsMax: number): Span[] {
  const spikes: Span[] = [];
  const lengthMs = () => random.between(5, secondsMax) * second;
  for (let fromMs = startMs; fromMs < startMs + 13 * minute; fromMs = spikes.at(-1)!.toMs + lengthMs())
    spikes.push({ fromMs, toMs: fromMs + lengthMs() });
  return spikes;
}

const stopsRunners = ({ kind }: Fault): boolean => ['kill', 'restart', 'runner-kill'].includes(kind);

/** An outage of the ingress, a crash loop, or nothing. */
function badHourOf(random: Random): Fault[] {
  if (random.chance(0.4)) return [{ kind: 'ingress-down', ...spanOf(random, [2, 9], [10, 240]) }];
  if (random.chance(0.5)) return [];
  const { fromMs, toMs } = spanOf(random, [2, 6], [5, 30]);
  const periodMs = toMs - fromMs + random.between(10, 40) * second;
  return Array.from({ length: 5 }, (_, i) => ({
    kind: 'kill',
    fromMs: fromMs + i * periodMs,
    toMs: toMs + i * periodMs,
  }));
}

export function scenarioOf(seed: number): Scenario {
  const random = createRandom(seed);
  const runners = random.pick([1, 1, 2]);
  const metric = { kind: 'metric', rangeMs: 30 * second, forMs: 0, intervalMs: 20 * second, group: 'hosts' } as const;
  const rules: AlertRule[] = [
    { ...metric, alert: 'Poison', expr: 'max_over_time(poison[30s]) > 0' },
    { ...metric, alert: 'Down', expr: 'max_over_time(down[30s]) > 0', forMs: random.pick([0, 0, minute]) },
    { ...metric, alert: 'Silent', expr: 'absent_over_time(heartbeat[30s])', kind: 'absent' },
    { ...metric, alert: 'Busy', expr: 'host:busy > 0', kind: 'recorded' },
    { ...metric, alert: 'Full', expr: 'max_over_time(full[30s]) > 0', intervalMs: 30 * second, group: 'limited' },
    {
      alert: 'Panic',
      expr: 'count_over_time({app="shop"} |= "panic" [1m]) > 0',
      kind: 'log',
      rangeMs: minute,
      forMs: 0,
      intervalMs: minute,
      group: 'logs',
    },
  ];
  const poison = random.pick([undefined, 'fails', 'hangs'] as const);
  const hosts = (alert: string, count: number, problem: (i: number) => Span | undefined) =>
    Array.from({ length: count }, (_, i) => ({ alert, host: `h${i}`, problem: problem(i) }));
  const conditions: Condition[] = [
    ...hosts('Poison', poison ? random.pick([1, 5]) : 0, () => spanOf(random, [0, 1], [600, 700])),
    ...hosts('Down', 4, (i) => spanOf(random, [1, 9], i < 2 ? [1, 40] : [100, 420])),
    ...hosts('Silent', 1, () =>
      random.chance(0.3) ? { ...spanOf(random, [1, 9], [0, 0]), toMs: Infinity } : undefined,
    ),
    ...hosts('Busy', 1, () => spanOf(random, [0, 1], [500, 720])),
    ...hosts('Full', limit + random.between(0, 1), (i) =>
      i < limit ? spanOf(random, [0, 1], [500, 700]) : spanOf(random, [3, 6], [30, 100]),
    ),
    ...hosts('Panic', 4, () => spanOf(random, [1, 10], [0, 0])),
  ];
  const slowRules = Array.from({ length: random.pick([0, 0, 3, 12]) }, () => ({
    durationMs: random.between(70 * second, 110 * second),
    hasOwnGroup: random.chance(0.2),
  }));
  const faults: Fault[] = [];
  for (let i = random.between(0, 4); i > 0; i--) {
    const fault = faultOf(random, ['hosts', 'limited', 'logs', 'record'], runners);
    // A process stops only while it runs, and a group is edited only while it is there.
    const clashes = (other: Fault) =>
      (stopsRunners(fault) &&
        stopsRunners(other) &&
        other.fromMs < fault.toMs + second &&
        fault.fromMs < other.toMs + second) ||
      ('group' in fault &&
        'group' in other &&
        fault.group === other.group &&
        ([fault.kind, other.kind].includes('delete') || Math.abs(fault.fromMs - other.fromMs) < 40 * second));
    if (!faults.some(clashes)) faults.push(fault);
  }
  faults.sort((a, b) => a.fromMs - b.fromMs);
  const recordingIntervalMs = random.pick([30 * second, 3 * minute]);
  if (random.chance(0.3)) faults.push({ kind: 'series-limit', ...spanOf(random, [1, 6], [100, 400]) });
  const spikes = { h0: spikesOf(random, 40), h1: spikesOf(random, 180) };
  const dropsHeartbeats = random.chance(0.5);
  if (!faults.some((fault) => stopsRunners(fault) || stopsIngestion(fault))) faults.push(...badHourOf(random));
  const bystanderDiesAtMs = random.chance(0.3) ? spanOf(random, [1, 10], [0, 0]).fromMs : undefined;
  const senders = { dropsHeartbeats, bystanderDiesAtMs, hasEagerSender: random.chance(0.5) };
  const change = { kind: random.pick(changes), fromMs: spanOf(random, [1, 9], [0, 0]).fromMs };
  return {
    seed,
    runners,
    rules,
    conditions,
    recordingIntervalMs,
    slowRules,
    poison,
    faults,
    spikes,
    change,
    ...senders,
  };
}

export const isDuring = ({ fromMs, toMs }: Span, timeMs: number): boolean => fromMs <= timeMs && timeMs < toMs;

export const stopsIngestion = ({ kind }: Fault): boolean => ['kill', 'restart', 'acceptors-down'].includes(kind);

export const cutsOffSenders = (fault: Fault): boolean => stopsIngestion(fault) || fault.kind === 'ingress-down';
