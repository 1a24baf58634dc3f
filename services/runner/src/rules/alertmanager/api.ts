// Calls of Alertmanager's API v2: https://github.com/prometheus/alertmanager/blob/main/api/v2/openapi.yaml
import { z } from 'zod';
import type { Receiver } from '../receivers.ts';

/** A request to an Alertmanager has failed. The message never contains a secret. */
export class AlertmanagerError extends Error {
  /** Undefined if there was no response. */
  readonly status: number | undefined;

  constructor({ host }: Receiver, reason: string, status?: number) {
    super(`Alertmanager ${host}: ${reason}`);
    this.status = status;
  }
}

export interface Caller {
  readonly tenant: string;
  readonly signal: AbortSignal;
}

const timeoutMs = 10_000;
const responseBytesMax = 64 << 20;
const rejection = z.union([z.string(), z.object({ message: z.string() }).transform(({ message }) => message)]);

async function readJson({ body }: Response): Promise<unknown> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body ?? []) {
    bytes += chunk.length;
    if (bytes > responseBytesMax) throw new RangeError(`the response has more than ${responseBytesMax} bytes`);
    chunks.push(chunk);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    return undefined;
  }
}

/** Of all failures, only the reason for an invalid request is passed on: a proxy's page may repeat credentials. */
function reasonOf(status: number, json: unknown): string {
  const explained = [400, 422].includes(status) && rejection.safeParse(json).data;
  const setting = status === 401 || status === 403 ? 'credentials' : status < 500 && 'URL';
  if (explained) return explained.slice(0, 300);
  return `HTTP status ${status}${setting ? `; check its ${setting} in rules.alertmanagers` : ''}`;
}

/** `path` is below `/api/v2/`. @throws AlertmanagerError */
export async function callAlertmanager<T>(
  manager: Receiver,
  request: { readonly method: 'GET' | 'POST' | 'DELETE'; readonly path: string; readonly body?: unknown },
  schema: z.ZodType<T>,
  caller: Caller,
): Promise<T> {
  const [status, json] = await manager
    .request(
      { ...request, ...caller, timeoutMs },
      async (response) => [response.status, await readJson(response)] as const,
    )
    .catch(({ message }: Error) => Promise.reject(new AlertmanagerError(manager, message)));
  if (status >= 300) throw new AlertmanagerError(manager, reasonOf(status, json), status);
  const parsed = schema.safeParse(json);
  if (parsed.success) return parsed.data;
  throw new AlertmanagerError(
    manager,
    "the response isn't of its API v2; check its URL in rules.alertmanagers",
    status,
  );
}

/** Asks all at once. Returns the results of those that succeed, and the reasons of the others. */
export async function askEach<T>(managers: readonly Receiver[], ask: (manager: Receiver) => Promise<T>) {
  const outcomes = await Promise.allSettled(managers.map(ask));
  const results = new Map<Receiver, T>();
  const warnings: string[] = [];
  for (const [i, outcome] of outcomes.entries()) {
    if (outcome.status === 'fulfilled') results.set(managers[i]!, outcome.value);
    else warnings.push(outcome.reason.message);
  }
  return { results, warnings };
}

export const alertmanagersIn = (receivers: readonly Receiver[]): Receiver[] =>
  receivers.filter(({ kind }) => kind === 'alertmanager');

const statusJson = z.object({ config: z.object({ original: z.string() }) });

/** Returns an Alertmanager's configuration as YAML. @throws AlertmanagerError */
export async function configTextOf(manager: Receiver, caller: Caller): Promise<string> {
  return (await callAlertmanager(manager, { method: 'GET', path: 'status' }, statusJson, caller)).config.original;
}
