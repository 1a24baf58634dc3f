import { type Access, defaultTenant, tenantHeader } from '@signaldb/access';
import { type RequestMetrics, serverStreamPool } from '@signaldb/cluster';
import { addFlightService, type FlightService } from '@signaldb/flight';
import { createGrpcServer, type GrpcServer, type HttpHandler, Status, youngGarbageCollector } from '@signaldb/grpc';
import { fileDescriptorSet } from '@signaldb/proto/descriptors';
import { keepAliveOf, type Logger, type Readiness, type Shutdown, type TlsMaterial } from '@signaldb/runtime';
import type { AcceptorConfig } from './config.ts';
import { lokiPushRoute } from './otlp/loki-push-route.ts';
import { addOtlpServices } from './otlp/otlp-grpc.ts';
import { createOtlpHttpHandler } from './otlp/otlp-http.ts';
import { remoteWriteRoute } from './otlp/remote-write-route.ts';
import { sampleImportRoute } from './otlp/sample-import-route.ts';
import { sharedPushRoute } from './otlp/shared-push-route.ts';
import { type RefusalReason, retryHint } from './refusal.ts';
import type { SignalIntake } from './stages/intake.ts';

export interface ListenersOptions {
  readonly config: AcceptorConfig;
  readonly intake: SignalIntake;
  readonly flight: Partial<FlightService>;
  readonly access: Access;
  readonly readiness: Readiness;
  readonly tls: TlsMaterial | undefined;
  readonly logger: Logger;
  readonly requests: RequestMetrics;
  readonly onRefused: (reason: RefusalReason) => void;
  /** Closes the open listeners, also if a later one can't be opened. */
  readonly opened: Shutdown;
}

/** Requests of actions on tables are JSON, and a few bytes of it can take a lot of memory. */
const actionBytesMax = 2 ** 20;

/** The acceptor's ports. */
export interface Listeners {
  readonly ports: { readonly otlpGrpcPort: number; readonly otlpHttpPort: number; readonly flightPort: number };
  /** Serves the HTTP port. */
  readonly httpHandler: HttpHandler;
  /** Closes each HTTP/1.1 connection after its next response. */
  endKeepAlive(): void;
  /** The memory of the requests on all ports. */
  requestBytes(): number;
  /** Accepts no more OTLP requests, and waits a moment for running ones. */
  closeOtlp(): Promise<void>;
  /** The same for Flight. Streams that are still open after `graceMs` are cancelled. */
  closeFlight(graceMs?: number): Promise<void>;
}

/** Opens the ports for OTLP and Flight. */
export async function openListeners(options: ListenersOptions): Promise<Listeners> {
  const { config, intake, access, readiness, tls, logger, requests, onRefused, opened } = options;
  const { retryAfterMs, requestBytesMax, inflightBytesMax, requestStallMsMax, flightMessageBytesMax } = config;
  const common = {
    logger,
    onCallEnd: requests.callEnded,
    collectGarbage: youngGarbageCollector(),
    keepAlive: keepAliveOf(config),
    retryHint: retryHint(Status.RESOURCE_EXHAUSTED, 'too much is being received', retryAfterMs),
    ...(tls && { tls }),
  };
  const limits = {
    receiveMessageBytesMax: requestBytesMax,
    requestBytesMax: inflightBytesMax,
    names: { receiveMessageBytesMax: 'acceptor.requestBytesMax', requestBytesMax: 'acceptor.inflightBytesMax' },
    requestStallMsMax,
  };
  const remoteWrite = remoteWriteRoute(intake, requestBytesMax);
  const lokiPush = lokiPushRoute(intake, requestBytesMax);
  const httpHandler = createOtlpHttpHandler({
    intake,
    pushRoutes: [
      remoteWrite,
      lokiPush,
      sharedPushRoute(remoteWrite, lokiPush),
      sampleImportRoute({ intake, waitingBytesMax: requestBytesMax }),
    ],
    access,
    // In the single process, writes are accepted also while the other services can't work.
    isReady: async () => (await readiness.report(['writer', 'querier', 'router', 'flowctl'])).ready,
    retryAfterMs,
    onRefused,
    onAnswered: requests.answered,
    corsOrigins: config.corsOrigins,
    requestBytesMax,
    inflightBytesMax,
    requestStallMsMax,
    onError: (err) => logger.error({ err }, 'an OTLP/HTTP request failed'),
  });
  const otlpGrpc = createGrpcServer({ ...common, limits });
  const origins = { allowed: config.corsOrigins, setting: 'acceptor.corsOrigins' };
  const browserGuard = { ...access.browserGuard, origins };
  let keepsAlive = true;
  const http1: HttpHandler = (request, response) => {
    if (!keepsAlive && request.httpVersionMajor === 1) response.setHeader('connection', 'close');
    return httpHandler(request, response);
  };
  const otlpHttp = createGrpcServer({ ...common, limits, http1, browserGuard });
  const flight = createGrpcServer({
    ...common,
    lanes: serverStreamPool(access.clusterKey),
    limits: {
      receiveMessageBytesMax: flightMessageBytesMax,
      // The greatest message, with room for others beside it.
      requestBytesMax: flightMessageBytesMax + inflightBytesMax,
      names: {
        receiveMessageBytesMax: 'acceptor.flightMessageBytesMax',
        requestBytesMax: 'acceptor.flightMessageBytesMax + acceptor.inflightBytesMax',
      },
      requestStallMsMax,
    },
  });
  addOtlpServices(otlpGrpc, { intake, access, retryAfterMs, onRefused });
  addFlightService(flight, access.flight(options.flight), {
    actionBytesMax,
    interceptors: [(call) => call.setTenant(call.metadata.get(tenantHeader) ?? defaultTenant)],
  });
  for (const server of [otlpGrpc, flight]) {
    server.addHealth();
    server.addReflection(fileDescriptorSet);
  }

  const graceMs = Math.min(2000, config.drainMsMax);
  const listen = async (name: string, server: GrpcServer, port: number) => {
    const bound = await server.listen({ host: config.host, port });
    opened.add(name, { close: () => server.close({ graceMs }) });
    return bound.port;
  };
  const ports = {
    otlpGrpcPort: await listen('OTLP gRPC', otlpGrpc, config.otlpGrpcPort),
    otlpHttpPort: await listen('OTLP HTTP', otlpHttp, config.otlpHttpPort),
    flightPort: await listen('Flight', flight, config.flightPort),
  };
  return {
    ports,
    httpHandler,
    endKeepAlive() {
      keepsAlive = false;
    },
    requestBytes: () => otlpGrpc.requestBytes + otlpHttp.requestBytes + flight.requestBytes,
    async closeOtlp() {
      await Promise.all([otlpGrpc, otlpHttp].map((server) => server.close({ graceMs })));
    },
    closeFlight: (ms = graceMs) => flight.close({ graceMs: ms }),
  };
}
