import { GrpcError, Status } from '@signaldb/grpc';
import { type QueryOutcome, type TicketOf, tagRows, tagValueRows } from '@signaldb/protocol';
import type { RecordBatch } from 'apache-arrow';
import { type TimeRange, ticketRange } from '../http/params.ts';
import { collect, joinOutcomes, type QuerierSource, runTicket } from '../querier-pool.ts';

const scopes = ['resource', 'span', 'intrinsic', 'event', 'link', 'instrumentation'] as const;
type TagScope = (typeof scopes)[number];
/** Traces have built-in fields, but no attributes. */
export type AskedScope = TagScope | 'trace';

// The built-in fields that a query can use, in the order in which Tempo lists them.
const intrinsics = [
  'duration',
  'event:name',
  'event:timeSinceStart',
  'instrumentation:name',
  'instrumentation:version',
  'kind',
  'link:spanID',
  'link:traceID',
  'name',
  'rootName',
  'rootServiceName',
  'span:duration',
  'span:id',
  'span:kind',
  'span:name',
  'span:parentID',
  'span:status',
  'span:statusMessage',
  'status',
  'statusMessage',
  'trace:duration',
  'trace:id',
  'trace:rootName',
  'trace:rootService',
  'traceDuration',
];

// Fields whose values are keywords of TraceQL. All of them are offered, even if no span has them.
const keywords: ReadonlyMap<string, readonly string[]> = new Map([
  ['status', ['error', 'ok', 'unset']],
  ['kind', ['client', 'consumer', 'internal', 'producer', 'server', 'unspecified']],
]);

export interface TagQuery {
  readonly tenants: readonly string[];
  readonly range: TimeRange;
  /** TraceQL, which may be unfinished. */
  readonly q?: string;
  readonly limit: number;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

export interface TagNames {
  readonly scopes: readonly { readonly name: TagScope; readonly tags: readonly string[] }[];
  readonly outcome: QueryOutcome;
}

export interface TagValue {
  readonly type: string;
  readonly value: string;
}

export interface TagValues {
  readonly values: readonly TagValue[];
  readonly outcome: QueryOutcome;
}

/** Checks the parameter `scope`. Without it, or with `all` or `none`, all scopes are meant. */
export function scopeOf(text: string | undefined): AskedScope | undefined {
  if (!text || text === 'all' || text === 'none') return undefined;
  const scope = ([...scopes, 'trace'] as const).find((s) => s === text);
  if (!scope)
    throw new GrpcError(Status.INVALID_ARGUMENT, `invalid scope ${JSON.stringify(text)}: one of ${scopes.join(', ')}`);
  return scope;
}

/** The rows of the answers for all tenants, each of them once. */
async function distinctRows<Row extends object>(
  source: QuerierSource,
  query: TagQuery,
  about: Pick<TicketOf<'tags'>, 'kind' | 'scope'> | Pick<TicketOf<'tag_values'>, 'kind' | 'tag'>,
  { parse }: { readonly parse: (batch: RecordBatch) => Row[] },
): Promise<{ readonly rows: readonly Row[]; readonly outcome: QueryOutcome }> {
  const answers = await Promise.all(
    query.tenants.map((tenant) =>
      collect(
        runTicket(
          source,
          { ...about, tenant, ...ticketRange(query.range), limit: query.limit, q: query.q },
          { timeoutMs: query.timeoutMs, ...(query.signal && { signal: query.signal }) },
        ),
      ),
    ),
  );
  const rows = new Map<string, Row>();
  for (const row of answers.flatMap((answer) => answer.batches.flatMap(parse)))
    rows.set(Object.values(row).join('\0'), row);
  return { rows: [...rows.values()], outcome: joinOutcomes(answers.map((answer) => answer.outcome)) };
}

/** The names of the existing tags, by scope. The limit applies to each scope. */
export async function tagNames(source: QuerierSource, query: TagQuery, scope?: AskedScope): Promise<TagNames> {
  const { rows, outcome } =
    scope === 'intrinsic' || scope === 'trace'
      ? { rows: [], outcome: joinOutcomes([]) }
      : await distinctRows(source, query, { kind: 'tags', ...(scope && { scope }) }, tagRows);
  const found = scopes
    .filter((name) => !scope || name === scope)
    .map((name) => ({
      name,
      tags:
        name === 'intrinsic'
          ? intrinsics
          : rows
              .filter((row) => row.scope === name)
              .map((row) => row.name)
              .sort()
              .slice(0, query.limit),
    }))
    .filter(({ tags }) => tags.length > 0);
  return { scopes: found, outcome };
}

/** The values of a tag, with their types. The tag is spelled as in TraceQL. */
export async function tagValues(source: QuerierSource, query: TagQuery, tag: string): Promise<TagValues> {
  const fixed = keywords.get(tag.replace(/^span:/, ''));
  if (fixed) return { values: fixed.map((value) => ({ type: 'keyword', value })), outcome: joinOutcomes([]) };
  const { rows, outcome } = await distinctRows(source, query, { kind: 'tag_values', tag }, tagValueRows);
  return { values: rows.slice(0, query.limit), outcome };
}

/** Values that a search by tags understands, even if no attribute has them. */
const searchValues: ReadonlyMap<string, readonly string[]> = new Map([
  ['status.code', ['error', 'ok', 'unset']],
  ['error', ['true']],
]);

/**
 * The values of a tag as the first version of the API names it, which is without a scope. That version lists the attributes
 * of all scopes, and some of their names begin like a scope, such as `span.kind`. So the first reading with values counts.
 */
export async function unscopedTagValues(source: QuerierSource, query: TagQuery, tag: string): Promise<TagValues> {
  const isField = intrinsics.includes(tag) || tag === 'root.name' || tag === 'root.service.name';
  const isScoped = /^(resource|span|event|link|instrumentation)?\./.test(tag);
  const asNames = ['', 'event', 'link', 'instrumentation'].map((scope) => `${scope}.${tag}`);
  const outcomes: QueryOutcome[] = [];
  const values = (searchValues.get(tag) ?? []).map((value) => ({ type: 'string', value }));
  for (const reading of isField ? [tag] : isScoped ? [tag, ...asNames] : asNames) {
    const found = await tagValues(source, query, reading);
    outcomes.push(found.outcome);
    for (const value of found.values) values.push(value);
    if (values.length > 0 || found.outcome.status !== 'COMPLETE') break;
  }
  return { values: values.slice(0, query.limit), outcome: joinOutcomes(outcomes) };
}
