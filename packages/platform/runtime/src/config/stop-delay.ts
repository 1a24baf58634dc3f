import { z } from 'zod';

/** How long a service behind a load balancer continues to answer after it was asked to stop. */
export function stopDelay(defaultMs: number): z.ZodDefault<z.ZodNumber> {
  return z
    .number()
    .int()
    .min(0)
    .max(120_000)
    .default(defaultMs)
    .describe(
      'After a signal to stop, readiness checks fail but requests are still answered for this time, so that load balancers can send new ones elsewhere. The single process stops at once',
    );
}
