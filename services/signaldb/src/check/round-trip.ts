import { randomBytes } from 'node:crypto';
import { connectionFailure, createBackoff } from '@signaldb/cluster';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';

/** The addresses of a SignalDB and the credentials for it. */
export interface RoundTripTarget {
  /** OTLP over HTTP, such as `http://localhost:4318`. */
  readonly otlpUrl: string;
  readonly tempoUrl: string;
  /** Flight SQL, such as `grpc://localhost:8082`. */
  readonly flightUrl: string;
  readonly token?: string | undefined;
  readonly tenant: string;
  readonly print: (line: string) => void;
}

/** How long a write is repeated, as any OTLP client does: a new acceptor may still wait for the control plane. */
const writeMsMax = 30_000;
const callMsMax = 20_000;

/**
 * Writes one span, then reads it by id, by a search and by SQL.
 * @throws Error that names the step and the unexpected answer
 */
export async function roundTrip(target: RoundTripTarget): Promise<void> {
  const traceId = randomBytes(16).toString('hex');
  const headers = {
    'x-scope-orgid': target.tenant,
    ...(target.token !== undefined && { authorization: `Bearer ${target.token}` }),
  };
  const steps: readonly (readonly [string, () => Promise<boolean>])[] = [
    ['written by OTLP/HTTP', () => writeSpan(target.otlpUrl, headers, traceId)],
    ['found by id', async () => (await get(target.tempoUrl, `/api/traces/${traceId}`, headers)).includes(spanName)],
    [
      'found by search',
      async () => {
        const query = encodeURIComponent(`{ name = "${spanName}" && span.check.id = "${traceId}" }`);
        const now = Math.floor(Date.now() / 1000);
        const found = await get(target.tempoUrl, `/api/search?q=${query}&start=${now - 3600}&end=${now + 60}`, headers);
        return found.includes(traceId.replace(/^0+/, ''));
      },
    ],
    ['found by SQL', () => isInTable(target.flightUrl, headers, traceId)],
  ];
  for (const [what, isDone] of steps) {
    if (!(await isDone())) throw new Error(`Trace ${traceId} was not ${what}.`);
    target.print(`Trace ${traceId} ${what}.`);
  }
}

/** The statuses after which OTLP clients try again. A proxy answers 502 or 504 if it can't reach the acceptor. */
const temporaryFailures: ReadonlySet<number> = new Set([429, 502, 503, 504]);

const spanName = 'signaldb check';

async function writeSpan(url: string, headers: Record<string, string>, traceId: string): Promise<boolean> {
  const startMs = Date.now();
  const text = (key: string, stringValue: string) => ({ key, value: { stringValue } });
  const span = {
    traceId,
    spanId: traceId.slice(0, 16),
    name: spanName,
    kind: 1,
    startTimeUnixNano: `${startMs}000000`,
    endTimeUnixNano: `${startMs + 1}000000`,
    attributes: [text('check.id', traceId)],
  };
  const resource = { attributes: [text('service.name', 'signaldb-check')] };
  const body = JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans: [span] }] }] });
  const giveUp = AbortSignal.timeout(writeMsMax);
  const backoff = createBackoff({ firstMs: 100, maxMs: 2000 });
  for (;;) {
    const problem = await fetch(`${url}/v1/traces`, {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
      body,
      signal: AbortSignal.timeout(callMsMax),
    }).then(
      async (response) => {
        const { ok, status } = response;
        if (ok) return undefined;
        const error = new Error(`Writing to ${url} failed with ${status}: ${await response.text()}`);
        return { error, mayPass: temporaryFailures.has(status) };
      },
      (error) => ({ error: unreachable(url, 'otlpUrl', reasonOf(error)), mayPass: true }),
    );
    if (!problem) return true;
    if (!problem.mayPass || giveUp.aborted) throw problem.error;
    await backoff.wait(giveUp);
  }
}

/** An error that says what to do if no connection was made, or if it was lost. */
const unreachable = (url: string, setting: string, reason: string): Error =>
  new Error(`${url} can't be reached: ${reason}. Start SignalDB, or set ${setting} to the address that it has.`);

/** Why `fetch` failed. Its own message only says that it did, and the message is empty if several addresses were tried. */
function reasonOf(error: Error): string {
  const { message, code } = (error.cause ?? error) as NodeJS.ErrnoException;
  return message || code || error.message;
}

async function get(url: string, path: string, headers: Record<string, string>): Promise<string> {
  const response = await fetch(`${url}${path}`, { headers, signal: AbortSignal.timeout(callMsMax) }).catch((error) => {
    throw unreachable(url, 'tempoUrl', reasonOf(error));
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`GET ${url}${path} answered ${response.status}: ${text}`);
  return text;
}

async function isInTable(location: string, headers: Record<string, string>, traceId: string): Promise<boolean> {
  const client = connectFlight(location, { headers });
  try {
    const sql = `SELECT name FROM traces WHERE trace_id = '${traceId}'`;
    const stream = await createFlightSqlClient(client).query(sql, { timeoutMs: callMsMax });
    let rows = 0;
    for await (const batch of stream) rows += batch.numRows;
    return rows === 1;
  } catch (error) {
    const reason = connectionFailure(error);
    throw reason === undefined ? error : unreachable(location, 'flightUrl', reason);
  } finally {
    await client.close();
  }
}
