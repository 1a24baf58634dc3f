export { type ReadBodyOptions, readBody } from './calls/http-body.ts';
export type { ServiceOptions } from './calls/method.ts';
export type { PooledStreamOptions } from './calls/pooled-streams.ts';
export { type HeldRequest, RequestMemory, type RequestMemoryOptions } from './calls/request-memory.ts';
export type { CallReport, Interceptor, ServerCall } from './calls/server-call.ts';
export type {
  AnyMethod,
  Handler,
  MethodDefinition,
  ServiceDefinition,
  ServiceImplementation,
} from './calls/service-definition.ts';
export { clientTlsOptions } from './client-tls.ts';
export { type BrowserGuard, matchesPattern } from './connections/browser-guard.ts';
export { type KeepAlive, trustClient } from './connections/connection.ts';
export { EagerSocket } from './connections/eager-socket.ts';
export type { Http2Other, HttpHandler } from './connections/http2-other.ts';
export { keepReading } from './connections/keep-reading.ts';
export type { TlsOptions } from './connections/listener.ts';
export { BytePacer, youngGarbageCollector } from './connections/young-garbage.ts';
export { defaultLimits, type GrpcLimits } from './limits.ts';
export type { GrpcLogger } from './logger.ts';
export { createGrpcServer, type GrpcServer, type GrpcServerOptions } from './server.ts';
export { type Health, ServingStatus } from './services/health.ts';
export { Decompressor } from './wire/compression.ts';
export { GrpcError } from './wire/grpc-error.ts';
export { MessageDecoder, type PaddingOf } from './wire/message-decoder.ts';
export { type Serialized, serializedBytes, writeMessage } from './wire/message-encoder.ts';
export { Metadata, type MetadataValue } from './wire/metadata.ts';
export { percentDecode } from './wire/percent-encoding.ts';
export { encodePooledRequest, isEndOfCall, pooledRequestBytesMax, pooledStreamPath } from './wire/pooled-calls.ts';
export { isStatus, Status, statusName } from './wire/status.ts';
