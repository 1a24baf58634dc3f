import { z } from 'zod';

/**
 * The longest time for which clients keep a gRPC connection. Needed behind a load balancer that distributes
 * connections, not calls.
 */
export function connectionAge(): z.ZodDefault<z.ZodNumber> {
  return z
    .number()
    .int()
    .min(0)
    .default(0)
    .describe(
      'Clients are asked to open a new connection after this time, so that new instances get a share of them; 0 means never',
    );
}

/** Converts the setting for `createGrpcServer`. */
export function keepAliveOf(config: { readonly connectionAgeMsMax: number }): { readonly connectionAgeMsMax: number } {
  return { connectionAgeMsMax: config.connectionAgeMsMax || Number.POSITIVE_INFINITY };
}
