// What the requests for silences and receivers have in common.
import { compileMatchers } from '@signaldb/rules';
import { z } from 'zod';

/** A matcher as in Alertmanager's API. */
export const matcherJson = z
  .strictObject({
    name: z.string().min(1),
    value: z.string(),
    isRegex: z.boolean().default(false),
    isEqual: z.boolean().default(true),
  })
  .superRefine((matcher, context) => {
    try {
      compileMatchers([matcher]);
    } catch (error) {
      context.addIssue({ code: 'custom', message: (error as Error).message });
    }
  });
