import { z } from 'zod';
import { defineConfig } from './define.ts';

export const memoryConfig = defineConfig({
  bytesMax: z
    .number()
    .int()
    .min(192 * 2 ** 20, 'expected at least 192MiB')
    .optional()
    .describe(
      'Memory for the process and its SQL processes. All caches, queues and queries get their parts from it. When it is nearly used up, ingest is slowed, and queries wait or fail. Default: the limit of the container, or half of the machine',
    ),
}).describe('The memory budget. See docs/operate/size.md.');

/** A number whose default follows from the memory budget. */
export function fromBudget(): z.ZodOptional<z.ZodNumber> {
  return z.number().int().positive().optional();
}

/** Settings in which those that follow from the memory budget have their values. */
export type WithMemory<Settings, Names extends keyof Settings> = Omit<Settings, Names> & Record<Names, number>;
