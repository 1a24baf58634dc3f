import { type Access, tenantInHeader } from '@signaldb/access';
import type { GrpcServer, ServerCall } from '@signaldb/grpc';
import { sourceOf } from '@signaldb/http-writes';
import { encodeExportResponse } from '@signaldb/otlp';
import { signalNames, signals } from '@signaldb/tables';
import type { SignalIntake } from '../intake.ts';
import { Refusal, type RefusalReason, toGrpcError } from '../refusal.ts';
import { senderTenant } from '../tenant.ts';
import { Bursts } from './bursts.ts';

export interface OtlpGrpcOptions {
  readonly intake: SignalIntake;
  readonly access: Access;
  readonly retryAfterMs: number;
  readonly onRefused: (reason: RefusalReason) => void;
}

/**
 * Serves OTLP's gRPC services. Senders are authenticated by their headers before anything else of a request is read.
 * The decoder gets the received bytes.
 */
export function addOtlpServices(
  server: GrpcServer,
  { intake, access, retryAfterMs, onRefused }: OtlpGrpcOptions,
): void {
  const tenants = new WeakMap<ServerCall, string>();
  const bursts = new Bursts();
  const refused = (error: unknown) => {
    if (error instanceof Refusal) onRefused(error.reason);
    return toGrpcError(error, retryAfterMs);
  };
  const admit = async (call: ServerCall) => {
    try {
      const { metadata, peerCertificate } = call;
      const tenant = await senderTenant(access, metadata, tenantInHeader(metadata), peerCertificate, call);
      tenants.set(call, tenant);
      call.setTenant(tenant);
    } catch (error) {
      throw refused(error);
    }
  };
  for (const signal of signalNames) {
    const { service } = signals[signal];
    const definition = {
      export: {
        path: service.grpcPath,
        requestStream: false as const,
        responseStream: false as const,
        requestDeserialize: (bytes: Buffer) => bytes,
        responseSerialize: (bytes: Uint8Array) => bytes,
      },
    };
    const implementation = {
      export: async (body: Buffer, call: ServerCall) => {
        try {
          const tenant = tenants.get(call)!;
          const source = sourceOf((name) => call.metadata.get(name), call.peer.replace(/:\d+$/, ''));
          const write = () => intake.otlp({ tenant, protocol: 'grpc', signal, encoding: 'protobuf', body, ...source });
          const { rejected } = await bursts.serve(call.peer, body.length, write);
          return encodeExportResponse(service, 'protobuf', rejected);
        } catch (error) {
          throw refused(error);
        }
      },
    };
    server.addService(definition, implementation, { interceptors: [admit] });
  }
}
