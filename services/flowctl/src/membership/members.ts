import { type Access, callerFields, checkOperator, checkWrite } from '@signaldb/access';
import { GrpcError, type Interceptor } from '@signaldb/grpc';

/** Decides who may call the control plane, and whether it hands out the cluster's key. */
export interface Members {
  /** Called before each request. @throws GrpcError UNAUTHENTICATED, PERMISSION_DENIED */
  readonly interceptor: Interceptor;
  /** The cluster's key for a service that registers. Undefined if it isn't handed out. */
  readonly keyToHandOut: () => Uint8Array | undefined;
}

/**
 * With authentication, two kinds of callers are accepted: services of the cluster, which prove that they have its key,
 * and accounts that may write to all tenants. The key isn't handed out. Without authentication, each service that
 * registers gets the key that flowctl has created. A key that the operator has configured is never handed out, since it
 * may stay the same when authentication is turned on.
 */
export function admitMembers(access: Access): Members {
  const { clusterKey } = access;
  return {
    async interceptor(call) {
      if (!access.required || isOpen(call.path)) return;
      const account = await access.admit(call.metadata, call.peerCertificate, call).catch((error: GrpcError) => {
        throw new GrpcError(error.code, `${error.details}. ${advice}`, error.metadata);
      });
      // This comes first, because it leaves the account only the tenants that it may change.
      checkWrite(account);
      checkOperator(account, 'use the control plane');
      if (!account.internal && !unrecorded.test(call.path))
        access.audit.record({ event: 'change', ...callerFields(account), action: call.path, outcome: 'started' });
    },
    keyToHandOut: () => (access.required || clusterKey.configured ? undefined : clusterKey.secret),
  };
}

const unrecorded = /\/(Get|List|Watch|Discover|Validate|Heartbeat|Runs|Folders|Archive|Annotations)\w*$/;
const advice = 'A service of the cluster needs the same auth.clusterKey as flowctl';

/** Methods for probes and for grpcurl, which need no credentials. */
function isOpen(path: string): boolean {
  return path.startsWith('/grpc.health.') || path.startsWith('/grpc.reflection.');
}
