import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { type Connection, type Database, openDatabase, quoteLiteral } from '@signaldb/duckdb';
import { levelOfLine, levelOfText, pushScope, severityOf } from '@signaldb/loki-streams';
import { signalTableOf } from '@signaldb/tables';
import { type ColumnKinds, eraseCondition } from './erase-condition.ts';

const columns: ColumnKinds = new Map([
  ['service_name', 'string'],
  ['log.id', 'number'],
  ['log.mail', 'string'],
  ['resource.level', 'string'],
  ['log.detected_level', 'string'],
  ['log.severity_number', 'string'],
]);

let database: Database;
let connection: Connection;
const run = async (sql: string) =>
  (await (await connection.query(sql)).batches()).flatMap((batch) => [...batch].map((row) => row.toArray()[0]));

async function insert(table: string, row: Record<string, string | number>, overflow: [string, object][] = []) {
  const values = Object.entries(row).map(([name, value]) => `${quoteLiteral(String(value))} AS "${name}"`);
  const entries = overflow.map(([key, value]) => `{key: '${key}', value: ${quoteLiteral(JSON.stringify(value))}}`);
  if (entries.length > 0) values.push(`[${entries.join(', ')}] AS log_overflow`);
  await run(`INSERT INTO ${table} BY NAME SELECT ${values.join(', ')}`);
}

beforeAll(async () => {
  database = openDatabase({ threads: 1 });
  connection = database.connect();
  const overflow = 'STRUCT(key VARCHAR, value VARCHAR)[]';
  await run(`CREATE TABLE people (body VARCHAR, service_name VARCHAR, scope_name VARCHAR, severity_number INTEGER,
    "log.id" BIGINT, "log.mail" VARCHAR, "resource.level" VARCHAR, "log.detected_level" VARCHAR,
    "log.severity_number" VARCHAR, log_overflow ${overflow}, resource_overflow ${overflow})`);
  await run('CREATE TABLE lines AS FROM people');
  await insert('people', { body: 'column', 'log.id': 42, 'log.mail': 'ada@a' });
  await insert('people', { body: 'double' }, [['id', { doubleValue: 42 }]]);
  await insert('people', { body: 'list' }, [['id', { arrayValue: { values: [{ intValue: '42' }] } }]]);
  await insert('people', { body: 'none' }, [['phone', { stringValue: '555' }]]);
  await insert('people', { body: 'other', 'log.id': 7 }, [['mail', { intValue: '10' }]]);
  await insert('people', { body: 'second', 'log.id': 7 }, [['id', { intValue: '42' }]]);
  await insert('people', { body: 'string' }, [['id', { stringValue: '42' }]]);
  await insert('people', { body: 'word' }, [['ID', { stringValue: 'bob' }]]);
});
afterAll(async () => {
  await connection.close();
  await database.close();
});

async function outcome(table: string, where: string): Promise<string[]> {
  const { erased, undecided } = eraseCondition(where, signalTableOf('logs'), columns);
  const bodies = async (sql: string) => (await run(`SELECT body FROM ${table} WHERE (${sql}\n) ORDER BY 1`)).join(' ');
  return [await bodies(erased), await bodies(['FALSE', ...undecided.map((rows) => `(${rows.where})`)].join(' OR '))];
}

it.each([
  ['"log.id" = 42', 'column double second string', 'list'],
  [`"log.id" = '42'`, 'column double second string', 'list'],
  ['log.ID in (42.0, 100)', 'column double second string', 'list'],
  [`"log.id" = 'bob'`, 'word', ''],
  [`"log.id" LIKE '4%' AND body != 'list'`, 'column double second string', ''],
  ['"log.id" != 42', 'other word', 'list'],
  ['NOT "log.id" = 42', 'other word', 'list'],
  ['"log.id" IS NULL', 'none', ''],
  ['"log.id" > 10', 'column double second string', 'list word'],
  ['"log.mail" = 10', 'other', ''],
  [`"log.phone" = '555' OR "log.mail" = 'ada@a'`, 'column none', ''],
  [`upper("log.mail") = 'ADA@A' -- by "log.id"`, 'column', 'other'],
  [`coalesce("log.id", 0) = 0`, 'none', 'double list second string word'],
  [`"log.id" = 42 OR log_overflow::VARCHAR LIKE '%42%'`, 'column double list second string', ''],
])('%s erases "%s", and reports "%s"', async (where, ...expected) => {
  expect(await outcome('people', where)).toEqual(expected);
});

it.each<[string, boolean, Record<string, string>?]>([
  ['Stack trace: NullPointerException', false],
  ['[DEBUG] a word', false],
  ['switched to level=debug', false],
  ['msg="now level=debug a=b" state=debug', false],
  ['{"config":{"level":"debug"}}', false],
  ['{"level":20}', false],
  ['{"level":"debug"', false],
  ['guessed by Loki', false, { 'log.detected_level': 'debug' }],
  ['the label says otherwise', false, { 'log.detected_level': 'debug', 'resource.level': 'info' }],
  ['an unknown label', false, { 'resource.level': 'crit' }],
  ['{"level":"emerg"}', false],
  ['no level at all', true],
  ['a number', false, { 'resource.level': '20' }],
  ['{"msg":"a","level":"DEBUG"}', true],
  ['{"log":{"level":"debug"}}', true],
  ['ts=1 level=debug msg="a \\"b\\" c"', true],
  ['I0102 15:04:05.123456 klog', true],
  ['a label', true, { 'resource.level': 'DBG' }],
  ['imported', true, { 'log.detected_level': 'debug', 'log.severity_number': '6' }],
  ['trace by OTLP', true, { scope_name: 'app' }],
])('the level of %s is stated: %s', async (body, isStated, more = {}) => {
  const label = more['log.detected_level'] ?? more['resource.level'];
  const level = label ? (levelOfText(label) ?? 'unknown') : levelOfLine(Buffer.from(body), 0, body.length);
  await run('DELETE FROM lines');
  await insert('lines', { body, scope_name: pushScope, severity_number: severityOf(level), ...more });
  const conditions = ['severity_number < 13', 'abs(severity_number) >= 0'];
  if (more['log.detected_level']) conditions.push(`"log.detected_level" = 'debug'`);
  for (const where of conditions) expect(await outcome('lines', where)).toEqual(isStated ? [body, ''] : ['', body]);
});
