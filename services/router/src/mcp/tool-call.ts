import { setMaxListeners } from 'node:events';
import { identityOf, tenantHeader } from '@signaldb/access';
import { fittedStep, parseRange, type Source, timeParameter } from '@signaldb/console/analysis';
import { requireComplete } from '@signaldb/protocol';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { sendInnerRequest } from '../http/inner-requests.ts';
import { one, shown } from '../http/params.ts';
import { accountOf, callerOf, singleTenant, workOf } from '../http/request.ts';
import { QueryCall, type QueryRouteOptions } from '../query-call.ts';
import { missingOf, traceRows } from '../tempo/trace-by-id.ts';
import { loadNotableSpans, type NotableSpans, type TracePart } from './notable-spans.ts';

interface ToolContext {
  readonly reply: FastifyReply;
  readonly signal: AbortSignal;
  readonly options: QueryRouteOptions;
}

type Params = Parameters<Source['get']>[1];

const responseCharsMax = 32 << 20;
/** A series over time has at most this many values. */
const stepsMax = 30;

const searchOf = (params: Params) =>
  new URLSearchParams(
    Object.entries(params).flatMap(([name, value = '']): [string, string][] =>
      value === '' ? [] : [[name, String(value)]],
    ),
  );

/** What one call of a tool can do: read the caller's tenant through the router's APIs, and link to the console. */
export class ToolCall implements Source {
  readonly fromMs: number;
  readonly toMs: number;
  readonly stepSeconds: number;
  readonly #context: ToolContext;
  readonly #tenant: string;

  /** Throws if the range is invalid, or if the caller may not read the tenant. */
  constructor(context: ToolContext, { from = 'now-1h', to = 'now' }: Record<string, unknown>) {
    // Assistants also give Unix time in seconds, and dates without a zone.
    const timeOf = (given: unknown) => timeParameter(String(given), 'Z') || String(given);
    const range = parseRange(timeOf(from), timeOf(to), Date.now());
    if (!range)
      throw new Error(
        `invalid time range from ${shown(String(from))} to ${shown(String(to))}: "from" must be before "to", and each is "now", a time such as now-15m, now-6h or now-7d, RFC 3339, or Unix time`,
      );
    this.fromMs = range.fromMs;
    this.toMs = range.toMs;
    this.stepSeconds = fittedStep(range, stepsMax);
    this.#context = context;
    this.#tenant = singleTenant(this.#request);
    setMaxListeners(0, context.signal);
  }

  get #request(): FastifyRequest {
    return this.#context.reply.request;
  }

  /** The notable spans of a trace, and what the trace lacks. Undefined if it has no span. */
  async notableSpans(
    traceId: string,
    spansMax: number,
    spanId?: string,
  ): Promise<(NotableSpans & { readonly message: string }) | undefined> {
    const { reply, signal, options } = this.#context;
    const [call, { task }] = [new QueryCall(options, { ...callerOf(reply), signal }), workOf(reply)];
    const read = (part: TracePart) => traceRows(call, task, { traceId, ...part });
    const { found, outcome } = await loadNotableSpans(read, task, spansMax, spanId);
    return found ? { ...found, message: missingOf(call, outcome) } : void requireComplete(outcome);
  }

  /** A property, so that a copy with another range has it too. */
  readonly get = async <T>(path: string, params: Params): Promise<T> =>
    JSON.parse(await textOf(await this.send(`${path}?${searchOf(params)}`)));

  /** Sends a GET request, or a POST request if there is a body. The caller's permission to write is left behind. */
  async send(path: string, body?: object): Promise<AsyncIterable<string>> {
    const caller = accountOf(this.#request);
    const account = { ...caller, identity: identityOf(caller), write: false, writeTenants: undefined };
    const response = await sendInnerRequest(
      this.#request.server,
      { account, signal: this.#context.signal },
      { url: `/${path}`, headers: { [tenantHeader]: this.#tenant }, ...(body && { method: 'POST', payload: body }) },
    );
    if (response.status === 200) return response.body;
    const text = await textOf(response.body);
    throw new Error(text.startsWith('{"') ? (JSON.parse(text).error ?? text) : text.trim());
  }

  /** The URL of a page of the console, at the address by which the caller has reached the router. */
  link(page: string, params: Params = {}): string {
    const { headers, protocol, host } = this.#request;
    const forwarded = (name: string) => one(headers, `x-forwarded-${name}`)?.split(',')[0]?.trim();
    const base = `${forwarded('proto') ?? protocol}://${forwarded('host') ?? host}${forwarded('prefix') ?? ''}`;
    const search = searchOf({ from: this.fromMs, to: this.toMs, tenant: this.#tenant, ...params });
    return `${base.replace(/\/$/, '')}/#/${page}?${search}`;
  }
}

/** Its message lacks the advice, which depends on the tool's inputs. */
export class TooLarge extends Error {}

export async function textOf(chunks: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const chunk of chunks) {
    text += chunk;
    if (text.length > responseCharsMax) throw new TooLarge('the tool would have to read more than 32 MiB');
  }
  return text;
}
