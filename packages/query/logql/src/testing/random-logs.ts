// Random lines and queries that match each other often, for tests that compare an engine with the reference interpreter.

/** Returns an integer from 0 up to, but not including, `below`. */
export type Random = (below: number) => number;

/** Random numbers that depend only on the seed. */
export function seededRandom(seed: number): Random {
  let state = Math.imul(seed + 1, 0x9e3779b1);
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), 0x85ebca6b);
    return Math.floor(((Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35) >>> 0) / 2 ** 32) * below);
  };
}

const pick = <T>(random: Random, from: readonly T[]): T => from[random(from.length)]!;
const some = <T>(random: Random, max: number, make: () => T): T[] => Array.from({ length: random(max + 1) }, make);

const names = ['app', 'env', 'a', 'b', 'n', 'trace_id'];
const traceIds = ['0af7651916cd43dd8448eb211c80319c', '4bf92f3577b34da6a3ce929d0e0e4736'];
const values = [
  'x',
  'y',
  'Straße',
  'KELVIN',
  '\u212aelvin',
  '1',
  '2.5',
  '-3',
  '20',
  '1s',
  '2KB',
  '10.0.0.7',
  'error',
  ...traceIds,
];
const numbers = ['1', '2', '7', '-3', '2.5', '100'];

/** A line as a sender pushes it. */
export interface RandomLine {
  readonly labels: Record<string, string>;
  readonly metadata: Record<string, string>;
  readonly line: string;
}

function randomText(random: Random): string {
  const fields = [
    ...some(random, 3, () => [pick(random, names), pick(random, values)] as const),
    ['n', pick(random, numbers)] as const,
  ];
  const json = JSON.stringify({ ...Object.fromEntries(fields), ...(random(3) === 0 && { a: { b: 'x', n: [1] } }) });
  const logfmt = fields.map(([name, value]) => (random(3) === 0 ? `${name}="${value}"` : `${name}=${value}`)).join(' ');
  const odd = [
    json.slice(0, -3),
    `${logfmt} =x a="`,
    '',
    `\x1b[31m${logfmt}\x1b[0m`,
    JSON.stringify({ a: 'y', _entry: logfmt }),
    fields.flat().join(' '),
  ];
  return pick(random, [json, json, logfmt, logfmt, pick(random, odd)]);
}

export function randomLine(random: Random): RandomLine {
  const labels = { app: pick(random, ['x', 'y', 'error']), ...(random(2) === 0 && { env: pick(random, ['x', '1']) }) };
  const metadata = some(random, 2, () => pick(random, names.slice(1))).map((name) => [
    name,
    pick(random, name === 'n' ? numbers : name === 'trace_id' ? traceIds : values),
  ]);
  return { labels, metadata: Object.fromEntries(metadata), line: randomText(random) };
}

const anyName = (random: Random) =>
  pick(random, [...names, ...names, 'a_b', 'app_extracted', 'n_extracted', 'detected_level', 'service_name', 'absent']);

function randomMatcher(random: Random): string {
  if (random(8) === 0) return `trace_id="${pick(random, traceIds)}"`;
  if (random(2) === 0)
    return `${anyName(random)}${pick(random, ['=', '!=', '!='])}"${pick(random, ['', '', 'x', ...values])}"`;
  return `${anyName(random)}${pick(random, ['=~', '!~'])}"${pick(random, ['x|y', '.+', '.*', '[0-9.]+', '(?i)kelvin', '.*a.*'])}"`;
}

function randomFilter(random: Random): string {
  const comparison = () =>
    `${anyName(random)} ${pick(random, ['>', '<=', '==', '!='])} ${pick(random, ['1', '2.5', '1s', '1KB'])}`;
  const joined = () => `(${randomFilter(random)} ${pick(random, ['and', 'or', 'or'])} ${randomFilter(random)})`;
  const special = () => pick(random, ['__error__=""', '__error__=""', '__error__!=""', 'a=ip("10.0.0.0/8")']);
  return pick(random, [comparison, joined, special, () => randomMatcher(random), () => randomMatcher(random)])();
}

function randomStage(random: Random): string {
  const text = () => `"${pick(random, [...values, '', 'a=', 'elvi', '}{'])}"`;
  const stages = [
    () => `${pick(random, ['|=', '!='])} ${[text(), ...some(random, 1, text)].join(' or ')}`,
    () =>
      `${pick(random, ['|~', '!~'])} "${pick(random, ['(?i)kelvin', '(?i)STRAßE', 'a=.*n=', 'x|Str', '^.{20,}$', 'n.{1,3}2', '(?i)(err|KB)+'])}"`,
    () => {
      const ofLabel = () => `label(${pick(random, ['', `"${anyName(random)}", `])}${text()})`;
      return `${pick(random, ['|=', '|=', '!=', '|~'])} ${[...some(random, 1, text), ofLabel()].join(' or ')}`;
    },
    () => pick(random, ['|> "<_>n=<_>"', '!> "a<_>"', '|= ip("10.0.0.7")']),
    () => `| ${randomFilter(random)}`,
    () => `| ${randomFilter(random)}`,
    () => `| ${pick(random, ['json', 'logfmt'])}`,
    () =>
      `| ${pick(random, ['json', 'logfmt', 'logfmt --strict', 'logfmt --keep-empty', 'json a, b="a.b"', 'logfmt n, b="a"', 'unpack', 'decolorize'])}`,
    () => pick(random, ['| pattern "<a>=<b> <_>"', '| regexp "(?P<app>[a-z]+)=(?P<n>[0-9]+)?"']),
    () =>
      `| line_format "${pick(random, ['{{.a}} n={{.n}}', '{{__line__ | lower}}', '{{div 4 .n}}', '{{len .}}', 'n={{__timestamp__.Second}}'])}"`,
    () =>
      `| label_format ${anyName(random)}=${pick(random, [anyName(random), `"{{.${anyName(random)}}}"`, '"{{len __line__}}"'])}`,
    () =>
      `| ${pick(random, ['drop', 'keep'])} ${anyName(random)}, ${pick(random, [anyName(random), randomMatcher(random), '__error__'])}`,
  ];
  return pick(random, stages)();
}

export function randomLogQuery(random: Random): string {
  const matchers = [
    pick(random, ['app=~".+"', 'app=~".+"', 'app="x"', 'service_name=~"x|y"']),
    ...(random(4) === 0 ? [randomMatcher(random)] : []),
  ];
  const stages = some(random, 4, () => randomStage(random));
  // After a name in `drop` or `keep`, a negative line filter would be read as the name's matcher.
  const isAmbiguous = (stage: string, i: number) => stage[0] === '!' && /^\| (?:drop|keep)/.test(stages[i - 1] ?? '');
  return [
    `{${matchers.join(', ')}}`,
    ...stages.map((stage, i) => (isAmbiguous(stage, i) ? `|= "" ${stage}` : stage)),
  ].join(' ');
}

export function randomMetricQuery(random: Random): string {
  const grouping = () =>
    `${pick(random, ['by', 'by', 'without'])} (${some(random, 2, () => anyName(random)).join(', ')})`;
  const window = `[${pick(random, ['1s', '7s', '10s', '25s', '5m'])}]${pick(random, ['', '', ' offset 3s', ' offset -10s'])}`;
  const errors = pick(random, ['', '| __error__=""', '| __error__=""']);
  const logs = randomLogQuery(random);
  const unwrapped = `${logs} | unwrap ${pick(random, ['n', 'n', 'duration(a)', 'bytes(b)'])} ${errors} ${window}`;
  const range = pick(random, [
    `${pick(random, ['count_over_time', 'rate', 'bytes_over_time', 'bytes_rate', 'absent_over_time'])}(${logs} ${errors} ${window})`,
    `${pick(random, ['sum_over_time', 'rate', 'rate_counter'])}(${unwrapped})`,
    `${pick(random, ['avg', 'min', 'max', 'first', 'last', 'stddev', 'stdvar'])}_over_time(${unwrapped}) ${grouping()}`,
    `quantile_over_time(0.7, ${unwrapped}) ${grouping()}`,
  ]);
  return pick(random, [
    range,
    `sum ${grouping()} (${range})`,
    `sum ${grouping()} (${range})`,
    `max ${grouping()} (${range}) * 2`,
  ]);
}
