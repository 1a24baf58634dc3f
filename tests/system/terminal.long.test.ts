// The commands that query, against a server with authentication.
import { execFile, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { sendRemoteWrite } from '@signaldb/otlp-rows/testing/remote-write';
import { type Cluster, startCluster } from './cluster.ts';
import { programOf } from './programs.ts';
import { until } from './until.ts';

const dir = mkdtempSync(join(tmpdir(), 'signaldb-terminal-'));
const login = { authorization: 'Bearer secret-token' };
const traceId = '5b8efff798038103d269b633813fc60c';
const startMs = Math.floor(Date.now() / 60_000) * 60_000 - 600_000;
const iso = (ms: number): string => new Date(startMs + ms).toISOString().replace('.000', '');
const ns = (ms: number): string => `${startMs + ms}000000`;
let cluster: Cluster;
let url: string;

const env = () => ({ PATH: process.env.PATH, SIGNALDB_URL: url, SIGNALDB_TOKEN: 'secret-token' });
const signaldb = (...args: string[]) =>
  new Promise<{ code: unknown; out: string; err: string }>((resolve) => {
    const options = { cwd: dir, env: env(), maxBuffer: 2 ** 30 };
    execFile(process.execPath, [programOf('signaldb'), ...args], options, (error, out, err) =>
      resolve({ code: error?.code ?? 0, out, err }),
    ).stdin!.end();
  });
async function output(...args: string[]): Promise<string> {
  const { code, out, err } = await signaldb(...args);
  expect([code, err]).toEqual([0, '']);
  return out;
}
async function post(path: string, body: object): Promise<void> {
  const headers = { ...login, 'content-type': 'application/json' };
  expect((await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) })).ok).toBe(true);
}
const push = (service_name: string, ...values: [string, string][]) =>
  post('/loki/api/v1/push', { streams: [{ stream: { service_name }, values }] });

beforeAll(async () => {
  const tokens = [{ name: 'shop', token: 'secret-token', tenants: ['shop'], write: true }];
  cluster = await startCluster({ dir, processes: 'one', ports: 'free', isPatient: true, auth: { tokens } });
  await cluster.ready(180_000);
  url = `http://127.0.0.1:${cluster.ports.routerHttp}`;
  const samples = [0, 1, 2].map((i) => [startMs + 60_000 * i, i] as const);
  await sendRemoteWrite(url, [{ labels: { __name__: 'jobs', queue: 'a,"b"' }, samples }], 1, login);
  await push('payment', [ns(0), '=1+1 \x1b]0;title\x07'], [ns(5), 'two\nlines']);
  const statement = [{ key: 'db.query.text', value: { stringValue: 'SELECT * FROM items' } }];
  const spans = [
    ['shop', 'POST /checkout', 0, 0, 250, {}],
    ['stock', 'reserve', 1, 10, 30, {}],
    ['stock', 'query', 2, 12, 17, { attributes: statement }],
    ['payment', 'charge', 1, 40, 240, { status: { code: 2, message: 'the pool is exhausted' } }],
  ] as const;
  const idOf = (i: number): string => (i === 0 ? '' : String(i).repeat(16));
  const resourceSpans = spans.map(([service, name, parent, from, to, more], i) => {
    const times = { startTimeUnixNano: ns(from), endTimeUnixNano: ns(to) };
    return {
      resource: { attributes: [{ key: 'service.name', value: { stringValue: service } }] },
      scopeSpans: [{ spans: [{ traceId, spanId: idOf(i + 1), parentSpanId: idOf(parent), name, ...times, ...more }] }],
    };
  });
  await post('/v1/traces', { resourceSpans });
});

afterAll(async () => {
  await cluster.stop();
  rmSync(dir, { recursive: true, force: true });
});

it('runs PromQL at a time and over a range', async () => {
  expect(JSON.parse(await output('promql', 'jobs / 0', '--to', iso(60_000), '-o', 'json'))).toEqual([
    { time: iso(60_000), labels: { queue: 'a,"b"' }, value: '+Inf' },
  ]);
  expect(await output('promql', 'jobs', '--to', iso(120_000), '--since', '1m', '--step', '1m', '-o', 'csv')).toBe(
    `time,labels.__name__,labels.queue,value\r\n${iso(60_000)},jobs,"a,""b""",1\r\n${iso(120_000)},jobs,"a,""b""",2\r\n`,
  );
});

it('prints lines for people and for programs, and says that there may be more', async () => {
  const query = '{service_name="payment"}';
  expect(await output('logql', query)).toBe(
    `${iso(0)}  payment  =1+1 \\x1b]0;title\\x07\n${iso(5)}  payment  two\n    lines\n`,
  );
  const { out, err } = await signaldb('logql', query, '--to', iso(1), '--limit', '1', '-o', 'jsonl');
  expect([JSON.parse(out).line, err]).toEqual(['=1+1 \x1b]0;title\x07', expect.stringContaining('--limit')]);
});

it('finds a trace, and prints it as the manual shows', async () => {
  expect(JSON.parse(await output('traceql', '{ status = error }', '-o', 'json'))).toMatchObject([
    { traceId, service: 'shop', durationMs: 250, spans: [{ spanId: '4'.repeat(16) }] },
  ]);
  const page = readFileSync(join(import.meta.dirname, '../../docs/query/terminal.md'), 'utf8');
  expect(await output('trace', traceId)).toBe(/```text\n(SPAN[^`]*)```/.exec(page)![1]);
});

it.each([
  [['promql', 'jobs{'], /parse error/],
  [['logql', '{a="b"}', '--since', 'yesterday'], /--since "yesterday" is no duration/],
  [['sql', 'SELECT 1', '--since', '1h'], /\$from and \$to/],
  [['sql', 'SELECT 1', '-o', 'rows.xls'], /neither a format nor/],
  [['sql', 'FROM traces WHERE start_time > now() - INTERVAL 1 hour'], /ago\('1 hour'\).*spans/],
  [['sql', 'SELECT 1;\n\n  SELECT 2;  SELECT nope', '-o', 'never.csv'], /line 3, column 21: there is no column nope/],
  [['tail', 'count_over_time({a="b"}[1m])'], /a tail takes a log query/],
])('names the cause of an error of %j', async (args, message) => {
  expect(await signaldb(...args)).toEqual({ code: 1, out: '', err: expect.stringMatching(message) });
});

it('runs a file of statements, and writes the last result unchanged', async () => {
  const script = `\ufeff-- a; comment\r\nCREATE TABLE phones (n VARCHAR);\r\nINSERT INTO phones VALUES ('+49; 30');\r\nSELECT n, (SELECT count(*) FROM spans WHERE start_time BETWEEN $from AND $to) AS spans FROM phones;\r\n`;
  writeFileSync(join(dir, 'my report.sql'), script);
  expect(await output('sql', '--file', 'my report.sql', '--from', iso(11), '-o', 'phones.csv')).toBe('');
  expect(readFileSync(join(dir, 'phones.csv'), 'utf8')).toBe('n,spans\r\n"+49; 30",2\r\n');
  expect(await output('sql', 'EXPLAIN SELECT 1')).toMatch(/^╭─ Projection ─+╮\n│/);
});

it('reports an error that comes late, and keeps the earlier file', async () => {
  const sql = `SELECT CASE WHEN range < 2000000 THEN range ELSE error('the last row is bad') END AS n FROM range(2000001)`;
  writeFileSync(join(dir, 'late.jsonl'), 'yesterday');
  expect(await signaldb('sql', sql, '-o', 'late.jsonl')).toMatchObject({
    code: 1,
    err: expect.stringContaining('the last row is bad'),
  });
  expect(readdirSync(dir).filter((name) => name.startsWith('late'))).toEqual(['late.jsonl']);
  expect(readFileSync(join(dir, 'late.jsonl'), 'utf8')).toBe('yesterday');
});

/** Starts a program, and returns a function that waits for a text in its output. */
function start(program: string, args: string[]) {
  const child = spawn(program, args, { cwd: dir, env: env() });
  let out = '';
  child.stdout.on('data', (chunk) => {
    out += chunk;
  });
  const shows = (text: string) =>
    until(
      () => out,
      (all) => all.includes(text),
    );
  return { child, shows, [Symbol.dispose]: () => child.kill() };
}

it('follows lines as they arrive', async () => {
  await push('worker', [ns(0), 'earlier']);
  using tail = start(process.execPath, [programOf('signaldb'), 'tail', '{service_name="worker"}']);
  await tail.shows('earlier');
  await push('worker', [ns(1), 'later']);
  expect(await tail.shows('later')).toBe(`${iso(0)}  worker  earlier\n${iso(1)}  worker  later\n`);
});

it('has a prompt that outlasts errors and Ctrl-C', async () => {
  using prompt = start('script', ['-qec', `"${process.execPath}" "${programOf('signaldb')}" sql`, '/dev/null']);
  const type = (text: string) => prompt.child.stdin.write(text);
  await prompt.shows('signaldb> ');
  type('SELECT nope;\r');
  await prompt.shows('there is no column nope');
  type('SELECT sum(hash(range)) FROM range(1000000000000);\r');
  await until(async () => (await (await fetch(`${url}/api/queries`, { headers: login })).text()).includes('hash'));
  type('\x03');
  await prompt.shows('Cancelled.');
  type("SELECT 'a;' ||\r6 * 7 AS answer;\r");
  await prompt.shows('a;42');
  type('\\q\r');
  expect(await once(prompt.child, 'exit')).toEqual([0, null]);
});

it('completes commands and flags in bash', async () => {
  const script = await output('completion', 'bash');
  const complete = (...words: string[]): string =>
    execFileSync('bash', ['-s', '--', 'signaldb', ...words], {
      input: `${script}\nCOMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _signaldb; echo "$\{COMPREPLY[*]}"`,
      encoding: 'utf8',
    }).trim();
  expect([complete('tra'), complete('queries', ''), complete('logql', '{}', '--si'), complete('sql', '')]).toEqual([
    'traceql trace translate',
    'list cancel',
    '--since',
    '',
  ]);
});
