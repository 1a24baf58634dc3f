// Compares random searches on the output of real loggers with a model that shares no code with the stage.
// `SEED=7 ROUNDS=3000` runs other and more searches.
import { readFileSync } from 'node:fs';
import { beforeAll, expect, test } from '@jest/globals';
import { type MetricQuery, parseLogQuery, parseQuery, type StoredEntry } from '@signaldb/logql';
import { seededRandom } from '@signaldb/logql/reference';
import { evaluateMetric } from './metric/evaluate-metric.ts';
import { searchLogs } from './search/search-logs.ts';
import { type LogGroup, Stats } from './select/log-group.ts';
import { entriesOf, storeRequests } from './testing/store-lines.ts';

const [seed, rounds] = [Number(process.env.SEED ?? 1), Number(process.env.ROUNDS ?? 30)];
const random = seededRandom(seed);
const pick = <T>(choices: readonly T[]): T => choices[random(choices.length)]!;
const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8').match(/^[^#\n].*/gm)!;
const texts = [
  ...read('./testing/prometheus-lines.txt'),
  ...read('../../../ingest/otlp-rows/src/testing/logger-lines.txt').map((line) =>
    line.slice(9).replaceAll('␛', '\x1b'),
  ),
  // Lines that differ only where a signature could miss it.
  ...[1, 7, 503].flatMap((n) => [
    `{"user":{"id":${n}},"order":{"id":7},"items":[{"n":2},{"n":${n}}]}`,
    `{"user_id":${n},"n":[5,${n}],"state":"${n > 1 ? 'not ' : ''}ready","name":"Zo\\u00eb\\/${n}"}`,
    `saved Order(user.id=${n}, n=3) url=/cart?n=${n} state=Ready name="Zoë/${n}"`,
    `\x1b[36mn\x1b[0m=${n} n=9`,
  ]),
];

// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with the escape character
const plain = (text: string) => text.replace(/\x1b\[[\d;]*m/g, '');
const unescaped = (text: string) => text.replace(/\\(u\w{4}|["\\/nt])/g, (escaped) => JSON.parse(`"${escaped}"`));
type Pair = readonly [name: string, value: string];

function membersOf(json: string): Pair[] | undefined {
  const flat = (name: string, value: unknown): Pair[] => {
    if (typeof value === 'string') return [[name.slice(1), plain(value)]];
    const inner = Array.isArray(value)
      ? value.flatMap((element) => flat(name, element))
      : Object.entries(value!).flatMap(([key, member]) => flat(`${name}.${key.replace(/^\d+ /, '')}`, member));
    return [[name.slice(1), '(nested)'], ...inner];
  };
  // Keys get a number because they may repeat, and literals become strings to keep their digits.
  const marked = json.replace(/"((?:\\.|[^"\\])*)"(\s*:)?|[\w.+-]+/g, (all, key, colon, at) =>
    colon ? `"${at} ${key}":` : `"${key ?? all.replace('null', '')}"`,
  );
  try {
    return flat('', JSON.parse(marked));
  } catch {
    return undefined;
  }
}

function pairsOf(text: string): Pair[] {
  if (text === '') return [];
  for (const { index } of text.startsWith('{"') ? text.matchAll(/\}/g) : []) {
    const members = membersOf(text.slice(0, index + 1));
    if (members) return [...members, ...pairsOf(text.slice(index + 1))];
  }
  const [all, name, quoted, bare] =
    /^(?:(?:[^\s="]*[([{])?([\w@][\w@./-]*)=(?:"((?:\\.|[^"\\])*)"|(\S*))|\S+|\s+)/.exec(text)!;
  const value = bare?.replace(/[,;]$/, '').replace(/^([^([{]+)[)\]}]$/, '$1') ?? unescaped(quoted ?? '');
  return [...(name ? [[name, value] as const] : []), ...pairsOf(text.slice(all.length))];
}

type Line = StoredEntry & { readonly labels: Map<string, string>; readonly pairs: Pair[] };
const labelOf = (name: string) => (/^\w+$/.test(name) ? name : name.replace(/[\W_]+/g, '_'));
const valuesOf = ({ labels, pairs }: Line, name: string): string[] =>
  labels.has(labelOf(name))
    ? [labels.get(labelOf(name))!]
    : pairs.flatMap(([key, value]) => (key === name ? value : []));

const startNs = 1_767_225_600_000_000_000n;
const range = { startNs, endNs: startNs + 60_000_000_000n };
const groups: LogGroup[] = [];
let lines: Line[];

beforeAll(async () => {
  let timeNs = startNs;
  for (const form of ['batch', 'indexed'] as const) {
    const streams = [{ component: 'tsdb' }, {}, {}].map((labels, i) => ({
      labels: { service_name: `app${i}`, zone: `Z${i % 2}`, ...labels },
      entries: texts
        .filter((_, n) => n % 3 === i || n >= texts.length - 12)
        .map((text) => [++timeNs, text, pick([{}, {}, {}, {}, { user_id: '7' }, { state: 'ready' }])] as const),
    }));
    groups.push(...(await storeRequests([streams], form, [groups.length], 40)));
  }
  lines = (await entriesOf(groups))
    .sort((a, b) => Number(a.timeNs - b.timeNs))
    .map((entry) => ({
      ...entry,
      labels: new Map([...entry.stream, ...entry.metadata]),
      pairs: pairsOf(plain(entry.line)).filter(([name, value]) => name && value),
    }));
});

type Search = readonly [text: string, holds: (line: Line) => boolean];
const quoted = (text: string) => `"${text.replace(/["\\]/g, '\\$&')}"`;
const lower = (text: string) => text.toLowerCase();

function randomTerm(): Search {
  const { line: text, labels, pairs } = pick(lines);
  const [name, value] = pick([pick([...labels]), ...pairs.filter(([, value]) => !/\(nested\)|\*/.test(value))]);
  const field = (rest: string, holds: (own: string, i: number) => boolean): Search => [
    quoted(name) + rest,
    (line) => valuesOf(line, name).some(holds),
  ];
  const word = pick([value, ...plain(text).match(/\w+( \w+)?/g)!]);
  const hasWord = ({ line, labels }: Line) =>
    [line, plain(unescaped(line)), ...labels.values()].some((own) => lower(own).includes(lower(word)));
  const start = /^\w*/.exec(value)![0].slice(0, 5);
  return pick<Search>([
    [quoted(word.toUpperCase().replaceAll('Μ', 'µ')), hasWord],
    field(`==${quoted(value)}`, (own, i) => i === 0 && own === value),
    field(`:${quoted(lower(value))}`, (own) => lower(own) === lower(value)),
    /^[\d.]{1,15}$/.test(value) && Number(value) >= 0
      ? field(`>=${value}`, (own) => Number(own) >= Number(value))
      : field(`:${start}*`, (own) => lower(own).startsWith(lower(start))),
  ]);
}

function randomSearch(depth: number): Search {
  if (depth === 0) return randomTerm();
  const [[a, holdsA], [b, holdsB]] = [randomSearch(depth - 1), randomSearch(random(depth))];
  return pick<Search>([
    [`(${a} OR ${b})`, (line) => holdsA(line) || holdsB(line)],
    [`(${a} ${b})`, (line) => holdsA(line) && holdsB(line)],
    [`(${a} -(${b}))`, (line) => holdsA(line) && !holdsB(line)],
    [`(NOT ${a})`, (line) => !holdsA(line)],
  ]);
}

const all = '{service_name=~".+"}';
const stage = (search: string) => `| search ${JSON.stringify(search)}`;
async function instant(query: string, options = {}): Promise<Record<string, number>> {
  const at = { ...range, startNs: range.endNs, stepNs: 0n, groups, ...options };
  const { series } = await evaluateMetric(parseQuery(query) as MetricQuery, at);
  return Object.fromEntries(series.map(({ labels, values }) => [labels[1] ?? '', values[0]!]));
}
const count = async (stages: string, options = {}) =>
  (await instant(`sum(count_over_time(${all} ${stages} [1m]))`, options))[''] ?? 0;

async function check([search, holds]: Search): Promise<void> {
  const expected = lines.filter(holds).map(({ line }) => line);
  const found = await searchLogs(parseLogQuery(all + stage(search)), {
    ...range,
    groups,
    limit: 5000,
    direction: 'forward',
  });
  expect([search, found.map(({ line }) => line)]).toEqual([search, expected]);
  // After another stage, the search runs in the pipeline.
  expect([search, await count(pick(['', '| drop none']) + stage(search))]).toEqual([search, expected.length]);
}

test(`random searches, with the seed ${seed}`, async () => {
  for (let round = 0; round < rounds; round++) await check(randomSearch(random(3)));
}, 600_000);

test.each(['user.id', 'items.n', 'n'])('compares and sums the numbers of %s', async (name) => {
  await check([`${name}>5`, (line) => valuesOf(line, name).some((value) => Number(value) > 5)]);
  const numbers = `${all} | field "${name}" | unwrap ${labelOf(name)} | __error__=""`;
  const sum = lines.reduce((total, line) => total + (Number(valuesOf(line, name)[0]) || 0), 0);
  expect(await instant(`sum(sum_over_time(${numbers} [1m]))`)).toEqual({ '': sum });
});

test.each(['state', 'component', 'name', 'url'])('finds the lines that it counts for each %s', async (name) => {
  const counts = await instant(`sum by (${name}) (count_over_time(${all} | field "${name}" [1m]))`);
  const expected = Map.groupBy(lines, (line) => valuesOf(line, name)[0] ?? '');
  expect(counts).toEqual(Object.fromEntries([...expected].map(([value, own]) => [value, own.length])));
  for (const [value, own] of expected) expect(await count(stage(`${name}==${quoted(value)}`))).toBe(own.length);
});

test.each([
  ['service:APP1 level>=warn', 0],
  ['zone:z1 OR -zone:z*', 0],
  ['service:app0 component:tsdb', 0],
  ['quarantined OR tenant:unheard', 1],
  ['unheard>5', 1],
])('reads no line for %s, from group %d on', async (search, first) => {
  const stats = new Stats();
  const found = await count(stage(search), { stats, groups: groups.slice(first) });
  expect([found > 0, stats.bytes]).toEqual([first === 0, 0]);
});
