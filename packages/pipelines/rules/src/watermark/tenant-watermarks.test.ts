import { expect, test } from '@jest/globals';
import { TenantWatermarks } from './tenant-watermarks.ts';

type Seconds = readonly [from: number, to: number];

interface Sender {
  readonly every?: number;
  readonly rows?: number;
  readonly lives?: Seconds;
  readonly cutOff?: Seconds;
  readonly drops?: boolean;
  /** How many seconds its clock is behind. */
  readonly behind?: number;
  readonly id?: number;
  readonly sends?: string;
}

interface Faults {
  readonly signal?: string;
  readonly down?: Seconds;
  readonly frozen?: Seconds;
  readonly noRouter?: Seconds;
  readonly noRunner?: Seconds;
  readonly sheds?: Seconds;
  readonly waitMsMax?: number;
}

const startMs = 1e12;
const msOf = (second: number) => startMs + second * 1000;
const isIn = (range: Seconds | undefined, second: number) =>
  range !== undefined && second >= range[0] && second < range[1];

/** Plays 1,000 seconds. Returns the seconds in which rules wait, and the holes. */
function play(
  senders: readonly Sender[],
  { signal = 'metrics', down, frozen, noRunner, noRouter, sheds, waitMsMax = 300_000 }: Faults,
) {
  let watermarks = new TenantWatermarks(waitMsMax, { atMs: startMs, signals: {} });
  const sent = senders.map(({ lives }) => lives?.[0] ?? 0);
  const arrivals = [];
  const waits: number[][] = [];
  for (let second = 1; second < 1000; second++) {
    if (isIn(down, second) || isIn(frozen, second)) continue;
    const atMs = msOf(second);
    for (const [
      i,
      { every = 5, rows = 10, lives, cutOff, drops, behind = 0, id = i, sends = signal },
    ] of senders.entries()) {
      const newest = second - (second % every);
      if (newest <= sent[i]! || isIn(cutOff, second) || (lives && !isIn(lives, second))) continue;
      const batches = drops ? 1 : (newest - sent[i]!) / every;
      arrivals.push({ signal: sends, sender: id, atMs, rows: rows * batches, newestMs: msOf(newest - behind) });
      sent[i] = newest;
    }
    if (isIn(noRunner, second)) continue;
    const restart = [down, noRunner].find((range) => range?.[1] === second);
    if (restart) {
      const stored = watermarks.stored ?? { atMs: msOf(restart[0]), signals: {} };
      watermarks = new TenantWatermarks(waitMsMax, JSON.parse(JSON.stringify(stored)));
    }
    const keptSinceMs = atMs - 180_000;
    const startedMs = down && second >= down[1] ? msOf(down[1]) : 0;
    const shed = isIn(sheds, second) ? [{ signal, atMs }] : [];
    const kept = arrivals.splice(0).filter((one) => one.atMs >= keptSinceMs);
    watermarks.observe([{ startedMs, keptSinceMs, arrivals: kept, shed }], atMs, {
      hasRouter: !isIn(noRouter, second),
    });
    if (watermarks.of(signal).timeMs >= atMs) continue;
    if (waits.at(-1)?.[1] === second) waits.at(-1)![1]!++;
    else waits.push([second, second + 1]);
  }
  const { holes, late } = watermarks.of(signal);
  const text = ({ sinceMs = 0, untilMs = 0 }) => [sinceMs, untilMs].map((ms) => (ms - startMs) / 1000).join('-');
  return [
    ...waits.map((one) => `wait ${one.join('-')}`),
    ...holes.map((one) => `hole ${text(one)}`),
    ...(late ? [`late ${text(late)}`] : []),
  ].join(', ');
}

const times = (count: number, sender: Sender): Sender[] => Array(count).fill(sender);
const dies: Sender = { lives: [0, 300] };
const cutOff: Sender = { cutOff: [300, 400] };
const down: Faults = { down: [300, 400] };

test.each<[string, Sender[], Faults, string]>([
  ['steady senders', [{}, { every: 60 }, { every: 1 }], {}, ''],
  ['a sender whose clock is behind', [{ behind: 40 }], {}, ''],
  ['an import of old rows that ends', [{ ...dies, behind: 9000 }], {}, ''],
  ['two of five senders die', [dies, dies, {}, {}, {}], {}, ''],
  ['60 of 200 senders die', [...times(60, dies), ...times(140, {})], {}, ''],
  [
    'one of a pair dies',
    [
      { ...dies, rows: 12 },
      { every: 1, rows: 2 },
    ],
    {},
    '',
  ],
  ['the largest sender dies', [{ ...dies, rows: 1e6 }, ...times(2, { every: 1 })], {}, ''],
  ['many small senders end', [...times(9, dies), { rows: 1e6 }], {}, ''],
  ['all pods are replaced', [...times(3, dies), ...times(3, { lives: [300, 1000] })], {}, 'wait 301-318'],
  ['120 of 200 senders end', [...times(120, dies), ...times(80, {})], {}, ''],
  ['a job ends beside a slow sender', [...times(4, dies), { every: 60 }], {}, ''],
  ['a job ends, and the last sender is a little late', [dies, dies, { cutOff: [310, 314] }], {}, 'wait 311-325'],
  ['a job ends while SignalDB is down', [dies, dies, {}], { down: [300, 320] }, 'wait 320-357, hole 299-382'],
  ['a sender behind a gateway ends before an outage', [{}, { id: 0, lives: [0, 235] }], down, 'wait 400-415'],
  ['a sender behind a gateway drops its rows', [{}, { id: 0, drops: true }], down, 'wait 400-415, hole 299-440'],
  [
    'a sender behind a gateway is shed before an outage',
    [{}, { id: 0, lives: [0, 235] }],
    { ...down, sheds: [235, 300] },
    'wait 400-415, hole 299-440',
  ],
  [
    'a burst of lines ends before an outage that loses the others',
    [{ drops: true }, { id: 0, rows: 1000, lives: [200, 235] }],
    { ...down, signal: 'logs' },
    'wait 400-415, hole 299-440',
  ],
  ['jobs come and go', [{}, ...[0, 300, 600].flatMap((at) => times(4, { lives: [at, at + 120] }))], {}, ''],
  ['senders move behind a gateway', [...times(6, dies), { rows: 54, lives: [295, 1000] }], {}, ''],
  [
    'a fast and a slow sender are cut off',
    [{ cutOff: [305, 400] }, { cutOff: [305, 400], every: 60 }],
    {},
    'wait 361-400, late 300-400',
  ],
  ['logs are cut off while metrics arrive', [cutOff, { sends: 'metrics' }], { signal: 'logs' }, 'late 295-400'],
  ['logs are cut off with metrics', [cutOff, { ...cutOff, sends: 'metrics' }], { signal: 'logs' }, 'wait 303-400'],
  [
    'a job with all metrics and most logs ends',
    [dies, dies, {}, { ...dies, sends: 'metrics' }],
    { signal: 'logs' },
    '',
  ],
  ['the only sender is shed', [{ cutOff: [300, 700] }], { sheds: [300, 700] }, 'late 295-700'],
  [
    'the only sender returns, and is shed',
    [{ cutOff: [300, 700] }],
    { sheds: [400, 700] },
    'wait 301-415, late 295-700',
  ],
  ['a few writes by hand', [{ every: 20, lives: [0, 70] }], {}, ''],
  ['rows come now and then', [{ ...dies, every: 100 }], { signal: 'logs' }, ''],
  ['a burst of lines ends', [{ every: 1, lives: [0, 11] }], { signal: 'logs' }, 'wait 12-41'],
  ['the ingress is down', [cutOff], {}, 'wait 301-400'],
  ['most senders are cut off', [cutOff, cutOff, {}], {}, 'late 295-400'],
  ['a large sender is cut off beside a small one', [{ ...cutOff, rows: 1000 }, {}], {}, 'late 295-400'],
  ['a minority returns first', [cutOff, cutOff, { cutOff: [300, 375] }], {}, 'wait 301-400'],
  [
    'a minority returns long before the rest',
    [cutOff, cutOff, { cutOff: [300, 330] }],
    {},
    'wait 301-360, hole 300-385, late 295-400',
  ],
  ['a minority returns a little later', [cutOff, cutOff, { cutOff: [300, 412] }], {}, 'wait 301-412'],
  [
    'one of two senders with the same address returns later',
    [cutOff, { cutOff: [300, 412], id: 0 }],
    {},
    'wait 301-412',
  ],
  ['a minority stays away', [cutOff, cutOff, dies], {}, 'wait 301-415, hole 300-440'],
  ['the only sender pauses', [{ ...cutOff, drops: true }], {}, 'wait 301-415'],
  ['four pods become one', [...times(3, dies), {}], {}, ''],
  [
    'the router is down, which only the largest sender uses',
    [{ ...cutOff, rows: 1e6 }, {}, {}],
    { noRouter: [303, 398] },
    'wait 303-400',
  ],
  [
    'the router is down, and the only sender drops its rows',
    [{ ...cutOff, drops: true }],
    { noRouter: [303, 398] },
    'wait 301-415, hole 300-440',
  ],
  ['small senders return long before the largest', [{ cutOff: [300, 440], rows: 1e6 }, {}, {}], down, 'wait 400-440'],
  [
    'a job logs again and again',
    [0, 300, 600].map((from) => ({ every: 1, lives: [from, from + 60] })),
    { signal: 'logs' },
    'wait 61-174',
  ],
  [
    'old batches follow fresh rows',
    [
      { ...cutOff, drops: true },
      ...[410, 420, 430].map((at): Sender => ({ id: 0, behind: 100, lives: [at - 4, at + 1] })),
    ],
    {},
    'wait 301-445',
  ],
  ['a minority delivers its backlog later', [cutOff, {}, {}], {}, 'late 295-400'],
  ['a minority pauses', [{ ...cutOff, drops: true }, {}, {}], {}, ''],
  [
    'the only sender loses half of its backlog',
    [dies, { ...cutOff, id: 0, lives: [350, 1000] }],
    {},
    'wait 301-415, hole 300-440, late 300-415',
  ],
  [
    'a sender is a little late, and then cut off',
    [
      dies,
      { id: 0, rows: 9, lives: [295, 310], cutOff: [300, 304] },
      { id: 0, lives: [305, 1000], cutOff: [305, 500] },
    ],
    {},
    'wait 301-500',
  ],
  [
    'a sender delivers the start of its backlog, and is cut off again',
    [dies, { id: 0, behind: 55, lives: [355, 361] }, { id: 0, lives: [305, 1000], cutOff: [305, 500] }],
    {},
    'wait 301-500',
  ],
  ['a sender falls behind for good', [dies, { id: 0, behind: 40, lives: [335, 1000] }], {}, 'wait 301-355'],
  [
    'a sender falls behind, and is cut off soon afterwards',
    [dies, { id: 0, behind: 40, lives: [335, 1000], cutOff: [360, 500] }],
    {},
    'wait 301-355, wait 361-500',
  ],
  [
    'a sender falls too far behind to be awaited',
    [dies, { id: 0, behind: 100, lives: [395, 1000] }],
    {},
    'wait 301-415',
  ],
  [
    'a sender falls behind, and delivers less often',
    [
      { ...dies, every: 1, rows: 2 },
      { id: 0, behind: 10, lives: [305, 1000] },
    ],
    {},
    'wait 301-340, late 325-340',
  ],
  ['all senders die', [dies, dies], {}, 'wait 301-600, hole 300-600'],
  ['all senders die, with a lower bound', [dies], { waitMsMax: 60_000 }, 'wait 301-360, hole 300-360'],
  ['SignalDB is down, and the sender returns at once', [{}], down, ''],
  ['SignalDB is down, and the sender returns later', [{ cutOff: [300, 650] }], down, 'wait 400-650'],
  ['SignalDB is down, and the sender drops its rows', [{ drops: true }], down, 'wait 400-415, hole 299-440'],
  ['SignalDB is down between two deliveries', [{ every: 60 }], { down: [310, 320] }, ''],
  ['SignalDB is down without steady senders', [], down, 'wait 400-420, hole 300-420'],
  ['SignalDB stands still', [{ drops: true }], { frozen: [300, 400] }, 'wait 400-415, hole 299-440'],
  ['the runner restarts', [{}], { noRunner: [300, 400] }, ''],
  ['the runner is away for long', [{}], { noRunner: [300, 800] }, ''],
  ['the runner restarts while the ingress is down', [cutOff], { noRunner: [290, 350] }, 'wait 350-400'],
])('%s', (_, senders, faults, wanted) => {
  expect(play(senders, faults)).toBe(wanted);
});

test('stands still while no acceptor responds', () => {
  const watermarks = new TenantWatermarks(0, { atMs: startMs, signals: {} });
  watermarks.observe([], msOf(60));
  expect([watermarks.isUnreachable, watermarks.of('logs').timeMs]).toEqual([true, msOf(1)]);
});
