import { randomBytes } from 'node:crypto';
import { ClusterKey, clusterFetch, type OwnCertificate } from '@signaldb/cluster';
import { connectFlight } from '@signaldb/flight';
import { createFlightSqlClient } from '@signaldb/flight-sql';
import { type Credentials, diagnose, notAuthenticated } from '@signaldb/operations';
import { createBackoff, disposable } from '@signaldb/runtime/async';
import { explainFlightError } from '../flight-endpoint.ts';

/** The addresses of a SignalDB and the credentials for it. */
export interface RoundTripTarget {
  /** OTLP over HTTP, such as `http://localhost:4318`. */
  readonly otlpUrl: string;
  readonly tempoUrl: string;
  /** Flight SQL, such as `grpc://localhost:8082`. */
  readonly flightUrl: string;
  /** A bearer token, in place of `credentials`. */
  readonly token?: string | undefined;
  readonly credentials?: Credentials;
  readonly tls?: Partial<OwnCertificate>;
  readonly tenant: string | undefined;
  readonly print: (line: string) => void;
}

/** How long a write is repeated, as any OTLP client does: a new acceptor may still wait for the control plane. */
const writeMsMax = 30_000;
const callMsMax = 20_000;

/**
 * Writes one span, then reads it by id, by a search and by SQL.
 * @throws Error that names the step and the unexpected response
 */
export async function roundTrip(target: RoundTripTarget): Promise<void> {
  const traceId = randomBytes(16).toString('hex');
  const authorization = target.token === undefined ? target.credentials?.key.authorization() : `Bearer ${target.token}`;
  const headers = { ...(target.tenant && { 'x-scope-orgid': target.tenant }), ...(authorization && { authorization }) };
  const steps: readonly (readonly [string, () => Promise<boolean>])[] = [
    ['written by OTLP/HTTP', () => writeSpan(target, headers, traceId)],
    ['found by id', async () => (await get(target, `/api/traces/${traceId}`, headers)).includes(spanName)],
    [
      'found by search',
      async () => {
        const query = encodeURIComponent(`{ name = "${spanName}" && span.check.id = "${traceId}" }`);
        const now = Math.floor(Date.now() / 1000);
        const found = await get(target, `/api/search?q=${query}&start=${now - 3600}&end=${now + 60}`, headers);
        return found.includes(traceId.replace(/^0+/, ''));
      },
    ],
    ['found by SQL', () => isInTable(target, headers, traceId)],
  ];
  for (const [what, isDone] of steps) {
    if (!(await isDone())) throw new Error(`Trace ${traceId} was not ${what}.`);
    target.print(`Trace ${traceId} ${what}.`);
  }
}

/** The statuses after which OTLP clients try again. A proxy returns 502 or 504 if it can't reach the acceptor. */
const temporaryFailures: ReadonlySet<number> = new Set([429, 502, 503, 504]);

const spanName = 'signaldb check';

async function writeSpan(target: RoundTripTarget, headers: Record<string, string>, traceId: string): Promise<boolean> {
  const { otlpUrl: url, credentials } = target;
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
  for (let attempt = 1; ; attempt++) {
    const problem = await fetchOf(target)(`${url}/v1/traces`, {
      method: 'POST',
      headers: { ...headers, 'content-type': 'application/json' },
      body,
      signal: AbortSignal.timeout(callMsMax),
    }).then(
      async (response) => {
        const { ok, status } = response;
        if (ok) return undefined;
        if (status === 401 && credentials) return { error: notAuthenticated(credentials), mayPass: false };
        const error = new Error(`Writing to ${url} failed with ${status}: ${await response.text()}`);
        return { error, mayPass: temporaryFailures.has(status) };
      },
      (error) => unreachable(target, 'otlpUrl', error),
    );
    if (!problem) return true;
    if (!problem.mayPass || giveUp.aborted) throw problem.error;
    if (attempt === 1) target.print(`Trying again for ${writeMsMax / 1000} s: ${problem.error.message}`);
    await backoff.wait(giveUp);
  }
}

/** An error that says what to do if no connection was made, or if it was lost. */
async function unreachable(
  target: RoundTripTarget,
  setting: 'otlpUrl' | 'tempoUrl',
  failure: Error,
): Promise<{ error: Error; mayPass: boolean }> {
  const url = target[setting];
  const { text, mayPass } = await diagnose({ url, setting, tls: target.tls, reason: reasonOf(failure) });
  return { error: new Error(`${url} can't be reached: ${text}`), mayPass };
}

/** A `fetch` with the target's TLS options. The credentials are in the headers already. */
const fetchOf = ({ tls }: RoundTripTarget): typeof fetch => clusterFetch(new ClusterKey(), tls);

/** Why `fetch` failed. Its own message only says that it did, and the message is empty if several addresses were tried. */
function reasonOf(error: Error): string {
  const { message, code } = (error.cause ?? error) as NodeJS.ErrnoException;
  return message || code || error.message;
}

async function get(target: RoundTripTarget, path: string, headers: Record<string, string>): Promise<string> {
  const url = target.tempoUrl;
  const response = await fetchOf(target)(`${url}${path}`, { headers, signal: AbortSignal.timeout(callMsMax) }).catch(
    async (error) => {
      throw (await unreachable(target, 'tempoUrl', error)).error;
    },
  );
  const text = await response.text();
  if (!response.ok) throw new Error(`GET ${url}${path} answered ${response.status}: ${text}`);
  return text;
}

async function isInTable(target: RoundTripTarget, headers: Record<string, string>, traceId: string): Promise<boolean> {
  const { flightUrl: url, credentials, tls } = target;
  await using client = disposable(connectFlight(url, { headers, ...(tls && { tls }) }));
  try {
    const sql = `SELECT name FROM traces WHERE trace_id = '${traceId}'`;
    const stream = await createFlightSqlClient(client).query(sql, { timeoutMs: callMsMax });
    let rows = 0;
    for await (const batch of stream) rows += batch.numRows;
    return rows === 1;
  } catch (error) {
    throw await explainFlightError(error, { url, credentials, tls });
  }
}
