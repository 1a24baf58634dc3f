// An account's policy as a condition of SQL. It selects the rows that the other languages show.
import { quoteIdentifier, quoteLiteral } from '@signaldb/duckdb';
import { GrpcError, Status } from '@signaldb/grpc';
import { type LabelTest, metricNameLabel, ownerLabel, type Policy, resourceColumnOf } from '@signaldb/query-kit/policy';
import { remoteWriteScopes, signalTableOf } from '@signaldb/tables';
import { metricNameSql } from '@signaldb/tables/otlp-names';
import type { TableColumn } from '../../columns/table-columns.ts';
import type { CheckedStatement } from '../statement/checked-statement.ts';

interface StoredTable {
  readonly name: string;
  readonly columns: readonly TableColumn[];
}

/** @throws GrpcError PERMISSION_DENIED if selectors can't filter what a statement shows */
export function checkFilterable({ tables, isExplain }: Pick<CheckedStatement, 'tables' | 'isExplain'>): void {
  const other = tables.find((name) => signalTableOf(name) === undefined);
  if (other === undefined && !isExplain) return;
  throw new GrpcError(
    Status.PERMISSION_DENIED,
    `the account has selectors, and ${isExplain ? 'EXPLAIN' : `the table ${other}`} can't be filtered by them; query traces, logs and metrics, or use an account without selectors`,
  );
}

const isRemoteWrite = `scope_name IN (${Object.values(remoteWriteScopes).map(quoteLiteral).join(', ')})`;

const firstOf = (texts: readonly string[]): string =>
  `coalesce(${texts.map((text) => `nullif(${text}, '')`).join(', ') || 'NULL::VARCHAR'})`;

/** The strings that an attribute has in its own column and in the overflow column. */
function attributeSql({ columns }: StoredTable, scope: 'resource' | 'metric', key: string): string[] {
  const name = scope === 'resource' ? resourceColumnOf(key) : `${scope}.${key}`;
  const column = columns.find((one) => one.name === name);
  const stored = column?.type.endsWith('[]') ? `to_json(${quoteIdentifier(name)})` : quoteIdentifier(name);
  const scalars = ['string', 'int', 'double', 'bool'].map((kind) => `entry['value'] ->> '$.${kind}Value'`).join(', ');
  const entries = `list_filter(${scope}_overflow, lambda entry: entry.key = ${quoteLiteral(key)})`;
  // An error would quote the value of a row that may be hidden.
  const text = `CASE WHEN json_valid(entry['value']) THEN coalesce(${scalars}, entry['value']) ELSE entry['value'] END`;
  const ofOverflow = `CASE WHEN len(${scope}_overflow) > 0 THEN list_transform(${entries}, lambda entry: ${text})[1] END`;
  const hasOverflow = columns.some((one) => one.name === `${scope}_overflow`);
  return [...(column ? [`CAST(${stored} AS VARCHAR)`] : []), ...(hasOverflow ? [ofOverflow] : [])];
}

/** The places in which a row may have a label. The first with a value counts. */
function labelSql(table: StoredTable, { name, pointKeys, resourceKeys }: LabelTest): string[] {
  const ofResource = resourceKeys.flatMap((key) => attributeSql(table, 'resource', key));
  if (!isOfMetrics(table)) return ofResource;
  const service = (key: string) => firstOf(attributeSql(table, 'resource', `service.${key}`));
  const ofOtlp = (text: string) => `CASE WHEN ${isRemoteWrite} THEN NULL ELSE ${text} END`;
  return [
    ...(name === 'job' ? [ofOtlp(`coalesce(${service('namespace')} || '/', '') || ${service('name')}`)] : []),
    ...(name === 'instance' ? [ofOtlp(service('instance.id'))] : []),
    ...pointKeys.flatMap((key) => attributeSql(table, 'metric', key)),
    ...ofResource.map(ofOtlp),
  ];
}

const isOfMetrics = ({ name }: StoredTable): boolean => name.startsWith('metrics_');

function matchSql({ operator, value, values }: LabelTest, text: string): string {
  if (values) return `${text} IN (${[...values].map(quoteLiteral).join(', ')})`;
  if (operator === '!=') return `${text} <> ${quoteLiteral(value)}`;
  return `${operator === '!~' ? 'NOT ' : ''}regexp_full_match(${text}, ${quoteLiteral(value)}, 's')`;
}

const kindSuffixes: Readonly<Record<string, string>> = {
  metrics_gauge: `CASE WHEN unit = '1' THEN 'ratio' END`,
  metrics_sum: `CASE WHEN is_monotonic THEN 'total' END`,
};

function nameSql(table: StoredTable, test: LabelTest): string {
  if (!isOfMetrics(table)) return 'false';
  const translated = metricNameSql('name', 'unit', kindSuffixes[table.name] ?? 'NULL::VARCHAR');
  // Translating is slow. It keeps a name's first word, which often decides or rules the name out.
  const word = test.operator.startsWith('=') && /^([a-zA-Z][a-zA-Z0-9]*)(?:_|\.[*+])[^|]*$/.exec(test.value)?.[1];
  const mayMatch = word ? `contains(name, '${word}')` : 'true';
  // A name with a further word matches `word_.*` with any suffix. Only the suffixes of kinds move within a name.
  const isPrefix = test.operator === '=~' && test.value === `${word}_.*` && word !== 'total' && word !== 'ratio';
  const mustMatch = word && isPrefix ? `regexp_matches(name, '^${word}[^a-zA-Z0-9:]+[a-zA-Z0-9:]')` : 'false';
  return `CASE WHEN NOT ${mayMatch} THEN false WHEN ${isRemoteWrite} THEN ${matchSql(test, 'name')} WHEN ${mustMatch} THEN true ELSE ${matchSql(test, translated)} END`;
}

function testSql(table: StoredTable, test: LabelTest): string {
  if (test.name === metricNameLabel) return nameSql(table, test);
  const [first, ...others] = labelSql(table, test);
  if (first === undefined) return 'false';
  // DuckDB tests a single column while it scans, once for each value of a dictionary.
  if (others.length === 0) return `${first} <> '' AND ${matchSql(test, first)}`;
  return `CASE WHEN ${first} <> '' THEN ${matchSql(test, first)} ELSE ${matchSql(test, firstOf(others))} END`;
}

/** The condition on the stored columns of a signal's table. */
export function permittedSql({ selectors, owners }: Policy, table: StoredTable): string {
  checkFilterable({ tables: [table.name], isExplain: false });
  const byLabels =
    selectors.map((tests) => `(${tests.map((test) => testSql(table, test)).join(' AND ')})`).join(' OR ') || 'false';
  if (!isOfMetrics(table)) return byLabels;
  const owner = firstOf(attributeSql(table, 'metric', ownerLabel));
  return [`(${byLabels}) AND ${owner} IS NULL`, ...owners.map((test) => matchSql(test, owner))].join(' OR ');
}
