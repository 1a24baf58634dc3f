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

/** Adds the dot to an attribute without a scope, because older addresses of the API name attributes without it. */
export function unscopedTag(tag: string): string {
  return intrinsics.includes(tag) || tag.startsWith('.') || /^(resource|span|event|link|instrumentation)\./.test(tag)
    ? tag
    : `.${tag}`;
}
