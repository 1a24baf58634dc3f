import { z } from 'zod';

/** `config` of a component. All other keys are the component's own. */
export const componentConfig = z.looseObject({
  /** `host:port` of a component that somebody else runs. */
  endpoint: z
    .string()
    .regex(/^([\w.-]+|\[[\da-fA-F:]+\]):\d{1,5}$/, 'must be host:port')
    .optional(),
  endpoint_token: z.string().optional(),
  /** A source promises the same events for the same range of positions. */
  replayable: z.boolean().optional(),
  /** Says before the start that the component is built with flowctl's Go SDK. The runner finds that out by itself. */
  sdk: z.literal('go').optional(),
});

export type ComponentConfig = z.output<typeof componentConfig>;
