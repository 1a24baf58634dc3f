import type { IncomingMessage, ServerResponse } from 'node:http';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { type BrowserGuard, createGrpcServer, youngGarbageCollector } from '@signaldb/grpc';
import type { Logger } from '../logging/logger.ts';
import { acceptsGzip } from './compress-response.ts';
import type { Metrics } from './metrics.ts';
import type { Readiness, ReadinessReport } from './readiness.ts';

export interface OpsServerOptions {
  readonly host?: string;
  /** 0 means any free port. */
  readonly port: number;
  readonly browserGuard?: BrowserGuard;
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  /** Gets a line when an answer of `/readyz` differs from the one before. */
  readonly logger: Logger;
}

export interface OpsServer {
  readonly host: string;
  readonly port: number;
  close(): Promise<void>;
}

/**
 * Serves metrics and health checks. `/metrics` returns Prometheus text. `/healthz` answers if the process runs.
 * `/readyz` answers 200 if every check of `readiness` passes, otherwise 503; its body lists each check.
 * `/readyz?exclude=NAME` leaves a check out, as in Kubernetes' own components. @throws the error of listening, such as
 * EADDRINUSE
 */
export async function createOpsServer(options: OpsServerOptions): Promise<OpsServer> {
  const { host = '127.0.0.1', port, browserGuard, logger } = options;
  const noteReadiness = logChanges(logger);
  const handle = (request: IncomingMessage, response: ServerResponse) => {
    respond(request, response, options, noteReadiness).catch((error: unknown) => {
      if (!response.headersSent) response.writeHead(500, { 'content-type': 'text/plain' });
      response.end(`${error instanceof Error ? error.message : String(error)}\n`);
    });
  };
  // This server closes idle connections to accept new ones, so that a flood of connections can't block the probes of
  // Kubernetes.
  const server = createGrpcServer({ http1: handle, browserGuard, logger, collectGarbage: youngGarbageCollector() });
  const bound = await server.listen({ host, port });
  return { host, port: bound.port, close: () => server.close({ graceMs: 0 }) };
}

async function respond(
  request: IncomingMessage,
  response: ServerResponse,
  { metrics, readiness }: OpsServerOptions,
  noteReadiness: (report: ReadinessReport) => void,
): Promise<void> {
  const [path, query] = (request.url ?? '').split('?', 2);
  const send = (status: number, type: string, body: string | Buffer) => {
    response.writeHead(status, { 'content-type': type, 'cache-control': 'no-store' });
    response.end(request.method === 'HEAD' ? undefined : body);
  };
  if (request.method !== 'GET' && request.method !== 'HEAD')
    send(405, 'text/plain', 'This server answers only GET requests.\n');
  else if (path === '/metrics') {
    const text = await metrics.text();
    const isCompressed = acceptsGzip(request.headers['accept-encoding']);
    const body = isCompressed ? await promisify(gzip)(text, { level: 1 }) : text;
    if (isCompressed) response.setHeader('content-encoding', 'gzip');
    send(200, metrics.registry.contentType, body);
  } else if (path === '/healthz') send(200, 'text/plain', 'ok\n');
  else if (path === '/readyz') {
    const excluded = new URLSearchParams(query).getAll('exclude');
    const report = await readiness.report(excluded);
    if (excluded.length === 0) noteReadiness(report);
    // The excluded checks are logged too, but the answer doesn't wait for them.
    else void readiness.report().then(noteReadiness);
    send(report.ready ? 200 : 503, 'application/json', `${JSON.stringify(report)}\n`);
  } else send(404, 'text/plain', 'Not found. This server has /metrics, /healthz and /readyz.\n');
}

/** These checks fail during every start and stop, which are logged anyway. */
const passing = ['started', 'shutdown'];

/** Logs why a service isn't ready, once for the same failing checks: Kubernetes asks every few seconds. */
function logChanges(logger: Logger): (report: ReadinessReport) => void {
  let failing = '';
  return ({ checks }) => {
    const reasons = Object.entries(checks).filter(([name, outcome]) => outcome !== 'ok' && !passing.includes(name));
    const names = reasons.map(([name]) => name).join();
    if (names === failing) return;
    failing = names;
    if (reasons.length === 0) logger.info('ready again');
    else logger.warn({ checks: Object.fromEntries(reasons) }, 'not ready');
  };
}
